using Vivim.Actors.Dispatch;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;
using Vivim.Sync.Logs;
using Vivim.Sync.Ranges;
using Vivim.Sync.Sessions;

namespace Vivim.Social.Replicas.Logs;

/// <summary>
/// Answers the rare calls that read all of a person's operations. They have a thread of their own, so they delay only
/// each other. Thread-safe.
/// </summary>
/// <param name="database">Not a connection that other calls wait for.</param>
internal sealed class LogScanner(SqlDatabase database) : IDisposable
{
    private readonly BlockingThreads thread = new("sync scans", 1);

    /// <summary>The frames of one comparison follow each other, and all need the same set.</summary>
    private RangeSet lastSet = RangeSet.Of([]);

    public Task<SyncPacket> AnswerHave(Did person, SyncHave have, CancellationToken cancellation) => Scan(
        person,
        table =>
        {
            if (lastSet.Digest != table.ReadSummary().Digest) lastSet = table.ReadRangeSet();
            return SyncMessages.AnswerHave(lastSet, have);
        },
        cancellation);

    public Task<ResolveConflictsResponse> Resolve(
        Did person, ResolveConflictsRequest request, CancellationToken cancellation) =>
        Scan(person, table => table.Resolve(request), cancellation);

    public void Dispose() => thread.Dispose();

    private Task<T> Scan<T>(Did person, Func<OperationTable, T> read, CancellationToken cancellation) =>
        thread.Run(() => database.Read(sql => read(new OperationTable(sql, person.ToString()))), cancellation);
}
