/** The worker's global object. */
export const worker = self as unknown as ServiceWorkerGlobalScope;
