using System.Collections.Concurrent;
using Vivim.Actors.Disks;
using Vivim.Actors.Residents;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Ai.Tables;
using Vivim.Extensions;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Items;

/// <summary>
/// Bounds the stored items of each virtual key, and of all. It refuses a request before it is paid for, and deletes
/// nothing. Like <see cref="TotalQuota"/>, it adds this node's writes to its last count. Thread-safe.
/// </summary>
/// <param name="disk">Null if the items lie in PostgreSQL.</param>
internal sealed class ItemQuota(AiStores stores, long maxBytes, long totalBytes, DiskReserve? disk)
{
    public const string Setting = "ai.max-item-bytes";
    public const string TotalSetting = "ai.total-item-bytes";

    private const string Remedy = "set store to false, and send whole items";

    private readonly ConcurrentDictionary<string, long> used = new(StringComparer.Ordinal);
    private readonly TotalQuota total = new(TotalSetting, "stored AI items", totalBytes);

    /// <summary>The total, and the count that also renews each key's figure.</summary>
    public CountedTotal Total => new(total, Recount);

    /// <summary>Checks that a key may store another response, whose size nobody knows yet.</summary>
    /// <exception cref="CallRefusedException">AI_LIMITED or DISK_FULL.</exception>
    public void RequireRoom(string owner)
    {
        if (used.GetValueOrDefault(owner) >= maxBytes)
        {
            throw ErrorReason.AiLimited.Because(
                $"the stored items of the key {owner} have reached {Setting}: {Remedy}, or ask the operator to raise it");
        }

        try
        {
            total.RequireRoom(ItemTable.RowBytes);
            disk?.RequireRoom(ItemTable.RowBytes);
        }
        catch (CallRefusedException e)
        {
            throw e.Reason.Because($"{e.Message}. Meanwhile, {Remedy}");
        }
    }

    /// <summary>Counts rows that have been stored.</summary>
    public void Add(IEnumerable<ItemRow> rows)
    {
        foreach (var row in rows)
        {
            Add(row.Owner, ItemTable.RowBytes + row.Content.Length);
            total.Add(ItemTable.RowBytes + row.Content.Length);
        }
    }

    private void Add(string owner, long bytes) => used.AddOrUpdate(owner, bytes, (_, former) => former + bytes);

    private async Task<long> Recount(LoopStep step)
    {
        // What is written during the count stays added.
        var changes = used.ToArray().ToDictionary(pair => pair.Key, pair => -pair.Value);
        long sum = 0;
        var after = "";
        while (await stores.MeasureItems(after, step.Cancellation) is [.., var last] page)
        {
            foreach (var item in page) changes[item.Owner] = changes.GetValueOrDefault(item.Owner) + item.Bytes;
            sum += page.Sum(item => item.Bytes);
            after = last.IdHash;
            await step.Yield();
        }

        foreach (var (owner, change) in changes)
        {
            Add(owner, change);
            used.TryRemove(KeyValuePair.Create(owner, 0L));
        }

        return sum;
    }
}
