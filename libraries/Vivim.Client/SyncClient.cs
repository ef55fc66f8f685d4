using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// The calls of sync.proto, for one person. They carry ciphertext, and nothing here verifies it. Each is safe to repeat,
/// and throws <see cref="VivimException"/>.
/// </summary>
public sealed class SyncClient
{
    private readonly TokenCalls calls;
    private readonly V1.Sync.SyncClient service;

    internal SyncClient(TokenCalls calls, V1.Sync.SyncClient service)
    {
        this.calls = calls;
        this.service = service;
    }

    /// <summary>Compares digests. Only if they differ does the answer have a vector clock.</summary>
    public Task<V1.StateExchange> ExchangeStateAsync(
        V1.ExchangeStateRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.ExchangeStateAsync(request, o), cancellationToken);

    /// <summary>Reads one page of the operations that a vector clock does not cover.</summary>
    public Task<V1.ChangeSet> GetChangesAsync(
        V1.GetChangesRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.GetChangesAsync(request, o), cancellationToken);

    /// <summary>Stores all operations durably, or none.</summary>
    public Task<V1.ApplyChangesResponse> ApplyChangesAsync(
        V1.ChangeSet changes, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.ApplyChangesAsync(changes, o), cancellationToken);

    /// <summary>Decides between concurrent operations, and lists the forks of the logs.</summary>
    public Task<V1.ResolveConflictsResponse> ResolveConflictsAsync(
        V1.ResolveConflictsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.ResolveConflictsAsync(request, o), cancellationToken);

    /// <summary>Stores operations of one document, and reads one page of the merged state.</summary>
    public Task<V1.CrdtState> MergeCrdtAsync(V1.MergeCrdtRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.MergeCrdtAsync(request, o), cancellationToken);

    /// <summary>Sends one of the five messages, and returns its answer.</summary>
    public Task<V1.SyncPacket> ExchangeAsync(V1.SyncPacket message, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.ExchangeAsync(message, o), cancellationToken);
}
