using Vivim.Agents.Persistence;

namespace Vivim.Agents.Auditing;

/// <summary>Reads the log in order, through its archive and its table, while both change.</summary>
/// <param name="after">The entry after which to begin.</param>
internal sealed class LogCursor(AgentStore store, long after)
{
    private Queue<StoredEntry> page = [];
    private long position = after;

    /// <summary>Reads the next entries up to a sequence number, but no more than one anchor can have.</summary>
    public async Task<List<StoredEntry>> ReadUpTo(long last, CancellationToken cancellation)
    {
        List<StoredEntry> entries = [];
        while (position < last && entries.Count < LogAnchorer.MaxEntries)
        {
            if (page.Count == 0)
            {
                page = new(await store.Read(
                    tables => tables.Log.ReadPageAfter(position, LogAnchorer.MaxEntries), cancellation));
            }

            if (!page.TryPeek(out var next) || next.Sequence > last) break;
            entries.Add(page.Dequeue());
            position = next.Sequence;
        }

        return entries;
    }
}
