import { type ChannelListener, type Connection, type LinkMessage, linkMessage } from '../swarm/index.ts';
import { BinaryChannel } from './binaryChannel.ts';
import { gatherMs } from './limits.ts';

/** Sets the local description, and returns it with the candidates that were found within `timeoutMs`. */
export async function describe(peer: RTCPeerConnection, type: 'offer' | 'answer', timeoutMs: number): Promise<string> {
  await peer.setLocalDescription(await (type === 'offer' ? peer.createOffer() : peer.createAnswer()));
  await new Promise<void>((resolve) => {
    const timer = setTimeout(resolve, timeoutMs);
    peer.onicegatheringstatechange = () => {
      if (peer.iceGatheringState !== 'complete') return;
      clearTimeout(timer);
      resolve();
    };
    peer.onicegatheringstatechange(new Event('icegatheringstatechange'));
  });
  return peer.localDescription?.sdp ?? '';
}

/** A WebRTC connection with one reliable, ordered data channel. */
export class DataConnection extends BinaryChannel<LinkMessage, LinkMessage> implements Connection {
  readonly #createPeer: () => RTCPeerConnection;
  #peer: RTCPeerConnection | undefined;

  /** `createPeer` may throw: browsers limit the number of connections, and extensions disable WebRTC. */
  constructor(createPeer: () => RTCPeerConnection, listener: ChannelListener<LinkMessage>) {
    super([linkMessage, linkMessage], listener);
    this.#createPeer = createPeer;
  }

  offer(done: (sdp: string) => void): void {
    this.#negotiate(async (peer) => {
      this.attach(peer.createDataChannel('tv'));
      return describe(peer, 'offer', gatherMs);
    }, done);
  }

  answer(sdp: string, done: (sdp: string) => void): void {
    this.#negotiate(async (peer) => {
      peer.ondatachannel = ({ channel }) => {
        peer.ondatachannel = null;
        this.attach(channel);
      };
      await peer.setRemoteDescription({ type: 'offer', sdp });
      return describe(peer, 'answer', gatherMs);
    }, done);
  }

  accept(sdp: string): void {
    this.#peer?.setRemoteDescription({ type: 'answer', sdp }).catch(() => this.fail());
  }

  override close(): void {
    if (this.isClosed) return;
    super.close();
    this.#peer?.close();
  }

  #negotiate(run: (peer: RTCPeerConnection) => Promise<string>, done: (sdp: string) => void): void {
    const start = async (): Promise<string> => {
      const peer = this.#createPeer();
      this.#peer = peer;
      peer.onconnectionstatechange = () => {
        if (peer.connectionState === 'failed' || peer.connectionState === 'closed') this.fail();
      };
      return run(peer);
    };
    start().then(
      (sdp) => this.isClosed || done(sdp),
      () => this.fail(),
    );
  }
}
