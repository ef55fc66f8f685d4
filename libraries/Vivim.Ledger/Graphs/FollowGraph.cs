using System.Runtime.InteropServices;
using Vivim.Protocol;

namespace Vivim.Ledger.Graphs;

/// <summary>
/// Who follows whom, with accounts numbered from 0. A follow takes four to eight bytes. Used by one thread at a time.
/// </summary>
public sealed class FollowGraph
{
    private readonly Dictionary<Hash256, int> numbers = [];
    private readonly List<Hash256> accounts = [];

    /// <summary>Each list ascends.</summary>
    private readonly List<List<int>?> followees = [];

    /// <summary>The number of accounts.</summary>
    public int Count => accounts.Count;

    /// <summary>The number of follows.</summary>
    public long FollowCount { get; private set; }

    /// <summary>Grows with each change of a follow.</summary>
    public long Version { get; private set; }

    /// <summary>Returns the identifier of an account's did:vivim.</summary>
    public Hash256 GetAccount(int number) => accounts[number];

    /// <summary>Returns null for an account that has never followed. The caller must not change the list.</summary>
    public List<int>? GetFollowees(int number) => followees[number];

    /// <summary>Returns an account's number, and adds the account if it is new.</summary>
    public int Number(in Hash256 account)
    {
        ref var number = ref CollectionsMarshal.GetValueRefOrAddDefault(numbers, account, out var exists);
        if (exists) return number;
        number = accounts.Count;
        accounts.Add(account);
        followees.Add(null);
        return number;
    }

    /// <summary>Makes a follow exist, or not. Repeating it changes nothing.</summary>
    public void Set(in Hash256 follower, in Hash256 followee, bool follows)
    {
        var target = Number(followee);
        var source = Number(follower);
        var list = followees[source] ??= [];
        var index = list.BinarySearch(target);
        if (index >= 0 == follows) return;
        if (follows) list.Insert(~index, target);
        else list.RemoveAt(index);
        FollowCount += follows ? 1 : -1;
        Version++;
    }
}
