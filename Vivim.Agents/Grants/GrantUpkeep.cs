using Vivim.Agents.Persistence;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Grants;

/// <summary>
/// Destroys the keys of expired grants, and deletes what nobody needs any more. Two nodes may do so at once.
/// </summary>
internal sealed class GrantUpkeep(AgentStore store)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>How long ended grants and sent transactions are kept.</summary>
    private const long RetentionMs = 30 * TimeSpan.MillisecondsPerDay;

    public async Task Sweep(CancellationToken cancellation)
    {
        if (await store.Read(HasWork, cancellation)) await store.Write(CleanUp);
    }

    private static bool HasWork(AgentTables tables) =>
        tables.Requests.HasClosedArguments()
        || tables.Grants.ListLive(endsByMs: tables.NowMs).Count > 0
        || tables.Grants.ListEnded(tables.NowMs - RetentionMs).Count > 0
        || tables.Transactions.HasBefore(GetOldestNeededMs(tables));

    private static void CleanUp(AgentTables tables)
    {
        foreach (var expired in tables.Grants.ListLive(endsByMs: tables.NowMs))
        {
            tables.Grants.End(expired, GrantState.Expired, by: "", "expired");
        }

        tables.Grants.ListEnded(tables.NowMs - RetentionMs).ForEach(old => tables.Grants.Delete(old.Grant));
        tables.Requests.EraseClosed();
        tables.Transactions.DeleteBefore(GetOldestNeededMs(tables));
    }

    /// <summary>A decision in doubt never expires, and needs its transaction so as not to be repeated.</summary>
    private static long GetOldestNeededMs(AgentTables tables) =>
        (tables.Decisions.FindOldestOpen()?.CreatedMs ?? tables.NowMs) - RetentionMs;
}
