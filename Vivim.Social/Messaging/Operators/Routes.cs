using Vivim.Actors.Stores;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Messaging.Tables;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Operators;

/// <summary>Finds on the chain where persons have their mailboxes, and keeps the table of routes current.</summary>
/// <param name="caller">Whose turn its reads of the chain take.</param>
internal sealed class Routes(IChainState chain, TableStore store, string caller = "messages")
{
    /// <summary>The events from here on are not yet in the table. Null until all routes have been read once.</summary>
    private EventCursor? next;

    /// <summary>No route is newer than this height. Thread-safe.</summary>
    public ulong Height => chain.Height;

    /// <summary>Returns each person's operator, or an empty text if the person has named none. Thread-safe.</summary>
    public async Task<Dictionary<string, string>> Find(IReadOnlyList<string> persons, CancellationToken cancellation)
    {
        Dictionary<string, string> routes = new(StringComparer.Ordinal);
        foreach (var batch in persons.Chunk(RouteTable.PageSize))
        {
            var found = await chain.FindIdentities(caller, batch.Select(Did.Parse), cancellation);
            foreach (var (person, identity) in batch.Zip(found.Identities))
            {
                routes[person] = MailboxEndpoint.Find(identity.Endpoints) ?? "";
            }
        }

        return routes;
    }

    /// <summary>Reads the endpoints that have changed.</summary>
    /// <returns>Whether a route has changed.</returns>
    public async Task<bool> FollowChain(CancellationToken cancellation)
    {
        var height = chain.Height;
        if (next is not { } from)
        {
            await UpdateAll(isRouted: true, cancellation);
            await UpdateAll(isRouted: false, cancellation);
            next = new EventCursor(height + 1, 0);
            return true;
        }

        if (from.Height > height) return false;
        var moves = await chain.ListMoves(caller, from, RouteTable.PageSize, cancellation);
        await Update(moves?.Persons ?? [], cancellation);
        next = moves?.Next;
        return moves is { Persons.Count: > 0 };
    }

    /// <summary>Looks up the new members of a circle.</summary>
    public async Task Complete(string circle, CancellationToken cancellation) =>
        await Update(await store.Read(sql => RouteTable.ListUnrouted(sql, circle), cancellation), cancellation);

    /// <summary>Looks up all persons who have a route, or all members who lack one.</summary>
    public async Task UpdateAll(bool isRouted, CancellationToken cancellation)
    {
        var after = "";
        while (await store.Read(ListPage, cancellation) is [.., var last] persons)
        {
            await Update(persons, cancellation);
            after = last;
        }

        List<string> ListPage(Sql sql) => RouteTable.ListPersons(sql, after, isRouted);
    }

    private async Task Update(List<string> persons, CancellationToken cancellation)
    {
        if (persons.Count == 0) return;
        var routes = await Find(persons, cancellation);
        await store.Write(sql => RouteTable.Set(sql, routes), cancellation);
    }
}
