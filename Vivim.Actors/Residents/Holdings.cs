using Vivim.Actors.Stores;
using Vivim.Extensions;
using Vivim.Storage.Tables;

namespace Vivim.Actors.Residents;

/// <summary>A total, and how to count it in the tables.</summary>
public sealed record CountedTotal(TotalQuota Quota, Func<LoopStep, Task<long>> Count)
{
    /// <summary>The tables whose whole size it bounds, if any.</summary>
    public TableStore? Store { get; init; }
}

/// <summary>What the parts hold for people. A part adds owners and erasers in the stage Stores, and totals by Workers.</summary>
public sealed class Holdings
{
    private const int PageSize = 64;

    /// <summary>
    /// Each lists the DIDs of those who have data that only a resident can store. They become residents at the start.
    /// </summary>
    public List<Func<CancellationToken, Task<List<string>>>> Owners { get; } = [];

    /// <summary>
    /// Each erases what a part has of a deleted account, by its DID. Every node runs them, and may repeat them.
    /// One that returns false has left a copy, and is run again.
    /// </summary>
    public List<Func<string, CancellationToken, Task<bool>>> Erasers { get; } = [];

    /// <summary>The totals that the node counts and shows.</summary>
    public List<CountedTotal> Totals { get; } = [];

    /// <summary>Adds the owners that a query lists.</summary>
    public void AddOwners(TableStore store, string query) =>
        Owners.Add(cancellation => store.Read(sql => sql.Query(query, row => row.GetString(0)), cancellation));

    /// <summary>Adds an eraser that runs statements in one transaction, and then empties the write-ahead log.</summary>
    /// <param name="statements">Each has the DID as <c>@p0</c>.</param>
    public void AddEraser(TableStore store, params string[] statements) => Erasers.Add(async (person, cancellation) =>
    {
        await store.Write(sql => statements.Sum(statement => sql.Execute(statement, person)), cancellation);
        return await store.Run(store.Writer.TryPurge, cancellation);
    });

    /// <summary>Adds a total that is counted in pages, so that no other read waits for long.</summary>
    /// <param name="query">Selects each <c>key</c> after <c>@p0</c> and its <c>bytes</c>, with no order or limit.</param>
    public void AddTotal(TotalQuota quota, TableStore store, string query) =>
        Totals.Add(new CountedTotal(quota, step => Sum(store, query, step)) { Store = store });

    private static async Task<long> Sum(TableStore store, string query, LoopStep step)
    {
        var total = 0L;
        var after = "";
        while (await store.Read(ReadPage, step.Cancellation) is [.., var last] page)
        {
            total += page.Sum(row => row.Bytes);
            after = last.Key;
            await step.Yield();
        }

        return total;

        List<KeySize> ReadPage(Sql sql) => sql.QueryAs<KeySize>($"{query} ORDER BY key LIMIT {PageSize}", after);
    }

    private sealed record KeySize(string Key, long Bytes);
}
