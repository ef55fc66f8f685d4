using Google.Protobuf;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Protocol.Circles;

/// <summary>
/// The creation and the changes of one circle, by the hash that each gives the roster. They form a chain, until a home
/// that was restored takes a second change of one roster.
/// </summary>
public sealed class RosterTree
{
    private const int MaxCached = 64;

    private readonly Dictionary<ByteString, CircleEntry> entries = [];
    private readonly Dictionary<ByteString, Roster> cached = [];

    /// <summary>Begins with some entries, in any order.</summary>
    public RosterTree(IEnumerable<CircleEntry> known)
    {
        foreach (var entry in known) Add(entry);
    }

    /// <summary>The roster's hash after a creation or a change.</summary>
    public static ByteString HashAfter(CircleEntry entry) =>
        ByteString.CopyFrom(entry.Body.Create is null ? entry.Id.Bytes : Convert.FromHexString(entry.Body.Circle));

    /// <summary>Adds a creation or a change, and ignores any other entry.</summary>
    /// <returns>Whether it is new.</returns>
    public bool Add(CircleEntry entry) => entry.ChangesRoster && entries.TryAdd(HashAfter(entry), entry);

    /// <summary>Lists the entries that lead to a roster, newest first, as far as they are known.</summary>
    public IEnumerable<CircleEntry> Trace(ByteString hash)
    {
        while (entries.TryGetValue(hash, out var entry))
        {
            yield return entry;
            if (entry.Body.Create is not null) yield break;
            hash = entry.Body.RosterHash;
        }
    }

    /// <summary>Whether a roster is another one, or has come from it.</summary>
    public bool Descends(ByteString hash, ByteString ancestor) => Trace(hash).Any(entry => HashAfter(entry) == ancestor);

    /// <summary>Derives a roster. Do not change it.</summary>
    /// <returns>Null if an entry on the way is missing, or breaks the rules.</returns>
    public Roster? Find(ByteString hash)
    {
        Roster? roster = null;
        Stack<CircleEntry> path = [];
        foreach (var entry in Trace(hash))
        {
            if (cached.TryGetValue(HashAfter(entry), out roster)) break;
            path.Push(entry);
        }

        try
        {
            foreach (var entry in path) roster = RosterCore.Apply(roster, entry);
        }
        catch (CallRefusedException)
        {
            return null;
        }

        if (cached.Count >= MaxCached) cached.Clear();
        if (roster is not null) cached[hash] = roster;
        return roster;
    }
}
