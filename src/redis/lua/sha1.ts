const schedule = new Int32Array(80);

/** Returns the SHA-1 of a byte string as 40 hexadecimal digits. `onBlock` is called once for every 64 bytes. */
export function digest(text: string, onBlock?: () => void): string {
  const state = [0x67452301, 0xefcdab89 | 0, 0x98badcfe | 0, 0x10325476, 0xc3d2e1f0 | 0];
  const blocks = ((text.length + 8) >> 6) + 1;
  for (let block = 0; block < blocks; block++) {
    onBlock?.();
    for (let word = 0, at = block * 64; word < 16; word++) {
      let bits = 0;
      for (const end = at + 4; at < end; at++) {
        bits = (bits << 8) | (at < text.length ? text.charCodeAt(at) : at === text.length ? 0x80 : 0);
      }
      schedule[word] = bits;
    }
    if (block === blocks - 1) {
      schedule[14] = text.length >>> 29;
      schedule[15] = text.length << 3;
    }
    compress(state);
  }
  return state.map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('');
}

/** Returns the SHA-1 of a byte string as 40 hexadecimal digits. */
export function sha1Hex(text: string): string {
  return digest(text);
}

function rotate(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}

function compress(state: number[]): void {
  const w = schedule;
  let [a, b, c, d, e] = state as [number, number, number, number, number];
  for (let i = 0; i < 80; i++) {
    if (i >= 16) w[i] = rotate(w[i - 3]! ^ w[i - 8]! ^ w[i - 14]! ^ w[i - 16]!, 1);
    let mixed: number;
    if (i < 20) mixed = ((b & c) | (~b & d)) + 0x5a827999;
    else if (i < 40) mixed = (b ^ c ^ d) + 0x6ed9eba1;
    else if (i < 60) mixed = ((b & c) | (b & d) | (c & d)) - 0x70e44324;
    else mixed = (b ^ c ^ d) - 0x359d3e2a;

    const next = (rotate(a, 5) + mixed + e + w[i]!) | 0;
    e = d;
    d = c;
    c = rotate(b, 30);
    b = a;
    a = next;
  }
  for (const [i, word] of [a, b, c, d, e].entries()) state[i] = (state[i]! + word) | 0;
}
