using System.CommandLine;
using System.CommandLine.Parsing;
using Vivim.Client;
using Vivim.Protocol.Input;
using Vivim.Protocol.Peers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary><c>vivim peers list|show|why|connect|disconnect|ban|unban</c>: one node's connections to other operators.</summary>
internal static class PeerCommands
{
    private const int LargestPage = 1_000;

    public static Command Build(CommandRunner vivim) =>
        new("peers", "One node's connections to other operators, for its operator. Each node of a cluster has its own peers and bans")
        {
            List(vivim),
            Show(vivim),
            Why(vivim),
            Connect(vivim),
            Disconnect(vivim),
            Ban(vivim),
            Unban(vivim),
        };

    private static Command List(CommandRunner vivim)
    {
        var limit = LimitOption.Of("Peers to list, in the order of their ids", usual: LargestPage);
        var command = new Command("list", "Show this node's addresses, its limits, and its connected, wanted or banned peers") { limit };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var wanted = context.Arguments.GetValue(limit);
            var peers = new List<V1.KnownPeer>();
            var page = new V1.ListPeersResponse();
            do
            {
                page = await operation.ListAsync((uint)Math.Min(wanted - peers.Count, LargestPage), page.NextPageToken, cancellationToken);
                peers.AddRange(page.Peers);
            }
            while (page.NextPageToken.Length > 0 && page.Peers.Count > 0 && peers.Count < wanted);
            PeerOutput.List(context.Terminal, page, peers);
        });
    }

    private static Command Show(CommandRunner vivim)
    {
        var peer = PeerArgument();
        var command = new Command("show", "Show a peer's connections, its score with the reasons, its ban and its last error") { peer };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var shown = await operation.ShowAsync(context.Arguments.GetRequiredValue(peer), cancellationToken);
            PeerOutput.Show(context.Terminal, shown.Peer ?? new V1.KnownPeer());
        });
    }

    private static Command Why(CommandRunner vivim)
    {
        var peer = PeerArgument();
        var command = new Command("why", "Explain which transport the node has chosen for a peer, and what it falls back to") { peer };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var choice = await operation.ExplainAsync(context.Arguments.GetRequiredValue(peer), cancellationToken);
            TransportOutput.ShowChoice(context.Terminal, choice);
        });
    }

    private static Command Connect(CommandRunner vivim)
    {
        var targets = new Argument<Target[]>("ADDRESS")
        {
            Description = "Addresses of one peer, such as /ip4/192.0.2.1/tcp/4001/p2p/ID. For a wanted peer, its id is enough",
            Arity = ArgumentArity.OneOrMore,
            CustomParser = ReadTargets,
        };
        var command = new Command("connect", "Lift a peer's ban, dial it now, and stay connected until the node stops") { targets };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var given = context.Arguments.GetRequiredValue(targets);
            var connected = await operation.ConnectAsync(
                given[0].Peer, given.Select(target => target.Address).OfType<Multiaddr>(), cancellationToken);
            PeerOutput.Show(context.Terminal, connected.Peer ?? new V1.KnownPeer());
            context.Terminal.Remark($"To keep this peer after a restart, the node needs its address in the setting peers.connect.");
        });
    }

    private static Command Disconnect(CommandRunner vivim)
    {
        var argument = PeerArgument();
        var command = new Command("disconnect", "Close a peer's connections, and stop dialling it until the node restarts") { argument };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var peer = context.Arguments.GetRequiredValue(argument);
            var closed = (await operation.DisconnectAsync(peer, cancellationToken)).Closed;
            context.Terminal.ShowLine(
                new { peerId = peer.Value, closed }, $"{peer} {(closed > 0 ? "is disconnected" : "was not connected")}");
            context.Terminal.Remark($"The peer may still dial this node. To keep it out: vivim peers ban {peer}");
        });
    }

    private static Command Ban(CommandRunner vivim)
    {
        var argument = PeerArgument();
        var reason = new Option<string?>("--reason") { Description = "Why; the peer is told this", HelpName = "TEXT" };
        var command = new Command("ban", "Close a peer's connections to this node, and refuse new ones, also after a restart")
        {
            argument,
            reason,
        };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var peer = context.Arguments.GetRequiredValue(argument);
            var ban = (await operation.BanAsync(peer, context.Arguments.GetValue(reason) ?? "", cancellationToken)).Peer?.Ban;
            context.Terminal.ShowLine(new { peerId = peer.Value, reason = ban?.Reason }, $"{peer} is banned: {ban?.Reason}");
            context.Terminal.Remark($"The ban holds on this node only. In a cluster, repeat it on each node that has a transport.");
        });
    }

    private static Command Unban(CommandRunner vivim)
    {
        var argument = PeerArgument();
        var command = new Command("unban", "Lift a peer's ban on this node, and set its score to 0") { argument };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var peer = context.Arguments.GetRequiredValue(argument);
            var wasBanned = (await operation.UnbanAsync(peer, cancellationToken)).WasBanned;
            context.Terminal.ShowLine(
                new { peerId = peer.Value, wasBanned }, $"{peer} {(wasBanned ? "is no longer" : "was not")} banned on this node");
        });
    }

    private static Command Operate(
        CommandRunner vivim, Command command, Func<PeerOperator, CommandContext, CancellationToken, Task> body) =>
        vivim.Operate(command, (client, key) => client.OperatePeers(key), body);

    private static Argument<PeerId> PeerArgument() => new("PEER")
    {
        Description = "The peer's id, as 'vivim peers list' prints it, or an address that ends in /p2p/ID",
        CustomParser = static result => ReadTargets(result) is [var target] ? target.Peer : default,
    };

    private static Target[] ReadTargets(ArgumentResult result)
    {
        try
        {
            Target[] targets = [.. result.Tokens.Select(token => ReadTarget(token.Value))];
            if (targets.DistinctBy(target => target.Peer).Skip(1).Any()) result.AddError("the addresses must all end in the same peer id");
            return targets;
        }
        catch (FormatException e)
        {
            result.AddError(e.Message);
            return [];
        }
    }

    private static Target ReadTarget(string text)
    {
        text = PastedText.CleanCode(text);
        if (PeerId.TryParse(text, out var peer)) return new Target(peer, null);
        return text.StartsWith('/') && Multiaddr.Parse(text) is { Peer: { } named } address
            ? new Target(named, address.Parts.Count > 1 ? address : null)
            : throw new FormatException($"'{text}' is neither a peer id nor an address that ends in /p2p/ and a peer id");
    }

    private sealed record Target(PeerId Peer, Multiaddr? Address);
}
