/** An address enters DNS after its peer has served for the first time, and leaves after it was gone for the second. */
export const servingMs = 3_000;
export const goneMs = 4_000;
/** A peer that is alive may only be restarting its runner, or have lost its report with the store. */
export const notServingMs = 30_000;
/** The former addresses of peers that are remembered until they have left DNS. */
export const rememberedAddressesMax = 1_000;
