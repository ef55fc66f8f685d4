using Vivim.Actors.Stores;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Operators;

/// <inheritdoc/>
internal sealed class OperatorFinder(
    OperatorLinks links, OperatorDialer dialer, Routes routes, HomeKey home, TableStore store) : IOperatorFinder
{
    private const int MaxOperators = 32;

    private static readonly TimeSpan MemberTimeout = TimeSpan.FromSeconds(1);

    public bool CanDial => dialer.IsEnabled;

    public async Task<List<string>> ListOperators(IReadOnlyList<Did> persons, CancellationToken cancellation)
    {
        var names = persons.Select(person => person.ToString()).ToList();
        var found = await routes.Find(names, cancellation);
        return [.. names.Select(name => found[name]).Except(["", await home.GetName(cancellation)]).Take(MaxOperators)];
    }

    public Task<List<Did>> ListSenders(string reader, CancellationToken cancellation) =>
        store.Read(sql => EntryTable.ListRecentSenders(sql, reader).ConvertAll(Did.Parse), cancellation);

    public List<PeerId> ListPeers(string name) => [.. links.Peers[name].Take(OperatorLinks.MaxPeersOfOperator)];

    public Task Connect(string name, CancellationToken cancellation)
    {
        if (dialer.IsEnabled) return dialer.Connect(name, DemandPriority.Background, cancellation);

        // A member without a transport has another member dial.
        return links.IsEnabled
            ? Task.CompletedTask
            : dialer.Ask(name, new PeerRequest { Identify = new Identify() }, MemberTimeout, cancellation);
    }

    public Task Explore(CancellationToken cancellation) => dialer.Explore(cancellation);
}
