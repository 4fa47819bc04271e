import type { Page } from 'playwright-core';

/** Watches and listens to a video of `flashAndBeep` until its end. Returns the milliseconds at which the marks began. */
export function playedMarks(page: Page): Promise<{ flashes: number[]; beeps: number[] }> {
  return page.evaluate(async () => {
    const video = document.querySelector('video')!;
    const marks = { flashes: [] as number[], beeps: [] as number[] };

    const canvas = new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true })!;
    let wasBright = true;
    const look: VideoFrameRequestCallback = (_, { expectedDisplayTime }) => {
      canvas.drawImage(video, video.videoWidth / 2, video.videoHeight / 2, 8, 8, 0, 0, 1, 1);
      const isBright = canvas.getImageData(0, 0, 1, 1).data[1]! > 200;
      if (isBright && !wasBright) marks.flashes.push(Math.round(expectedDisplayTime));
      wasBright = isBright;
      video.requestVideoFrameCallback(look);
    };

    const audio = new AudioContext();
    const analyser = new AnalyserNode(audio, { fftSize: 32_768 });
    const samples = new Float32Array(analyser.fftSize);
    audio.createMediaElementSource(video).connect(analyser).connect(audio.destination);
    let wasLoud = true;
    const listen = (): void => {
      analyser.getFloatTimeDomainData(samples);
      const nowMs = performance.now();
      const first = samples.findIndex((sample) => Math.abs(sample) > 0.02);
      const ageMs = (1_000 * (samples.length - first)) / audio.sampleRate;
      if (first >= 0 && !wasLoud) marks.beeps.push(Math.round(nowMs - ageMs));
      wasLoud = first >= 0;
    };

    video.currentTime = 0;
    await new Promise((resolve) => video.addEventListener('seeked', resolve));
    video.requestVideoFrameCallback(look);
    const timer = setInterval(listen, 50);

    await new Promise((resolve) => video.addEventListener('ended', resolve));
    clearInterval(timer);
    return marks;
  });
}
