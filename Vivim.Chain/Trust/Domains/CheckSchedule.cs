using Vivim.Protocol;

namespace Vivim.Chain.Trust.Domains;

/// <summary>When each person's claim is checked next. Used by one thread at a time.</summary>
internal sealed class CheckSchedule
{
    private readonly Dictionary<Hash256, long> dueByPerson = [];
    private readonly SortedSet<(long DueMs, Hash256 Person)> queue = [];

    public int Count => queue.Count;

    /// <summary>The earliest time, or null without claims.</summary>
    public long? NextDueMs => queue.Count == 0 ? null : queue.Min.DueMs;

    public void Set(Hash256 person, long dueMs)
    {
        Remove(person);
        dueByPerson[person] = dueMs;
        queue.Add((dueMs, person));
    }

    public void Remove(Hash256 person)
    {
        if (dueByPerson.Remove(person, out var dueMs)) queue.Remove((dueMs, person));
    }

    /// <summary>Lists those who have waited longest. They stay until they are set again or removed.</summary>
    public List<Hash256> ListDue(long nowMs, int limit) =>
        [.. queue.TakeWhile(entry => entry.DueMs <= nowMs).Take(limit).Select(entry => entry.Person)];
}
