import { connect } from 'selfman/client';
import { SelfmanStorage } from './selfmanStorage.ts';
import { serve } from './web/server.ts';

const { store, phase } = await connect(process.env.REDIS_URL);
serve(new SelfmanStorage(store, phase));
