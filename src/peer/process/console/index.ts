/** The data of the console. */

export { ConsoleService } from './consoleService.ts';
