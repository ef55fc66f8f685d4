using System.Security.Cryptography;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Peers;

namespace Vivim.Cli.Founding;

/// <summary>The arguments of <c>vivim genesis add-validator</c>, checked before any key is made.</summary>
/// <param name="Validators">Null keeps the number that the folder has.</param>
/// <param name="Addresses">Each with the name of its node in the cluster, or null for a lone node. A null address is the node's onion service.</param>
internal sealed record EntryRequest(string Name, int? Validators, ulong Power, IReadOnlyList<(string? Node, Multiaddr? Address)> Addresses)
{
    private const int MaxNodeNameLength = 64;

    public bool IsCluster => Addresses[0].Node is not null;

    /// <exception cref="CommandFailedException">An argument is wrong.</exception>
    public static EntryRequest Parse(string name, int? validators, ulong power, IReadOnlyList<string> addresses)
    {
        if (!ChosenName.IsValid(name, GenesisEntry.MaxNameLength))
            throw Wrong($"NAME must have {ChosenName.FormOf(GenesisEntry.MaxNameLength)}");
        if (validators is < 1 or > GenesisEntry.MaxValidators) throw Wrong($"--validators must be 1 to {GenesisEntry.MaxValidators}");
        if (power == 0) throw Wrong("--power must be at least 1");
        if (addresses.Count is 0 or > GenesisEntry.MaxAddresses) throw Wrong($"give --address 1 to {GenesisEntry.MaxAddresses} times");
        var parsed = addresses.Select(ParseAddress).ToList();
        return parsed.DistinctBy(address => address.Node is null).Count() == 1
            ? new EntryRequest(name, validators, power, parsed)
            : throw Wrong("in a cluster, each --address is NODE=ADDRESS; for a lone node, none is");
    }

    private static (string? Node, Multiaddr? Address) ParseAddress(string text)
    {
        var (node, rest) = text.Split('=', 2) is [var before, var after] ? (before, after) : (null, text);
        if (node is not null && (!ChosenName.IsValid(node, MaxNodeNameLength) || node.Contains('.', StringComparison.Ordinal)))
            throw Wrong($"'{node}' is no node's name: use the node's vivim.cluster.name");
        if (rest == "onion")
        {
            return SHA3_256.IsSupported ? (node, null) : throw Wrong("an onion address needs SHA-3, which this system lacks");
        }

        try
        {
            var address = Multiaddr.Parse(rest);
            if (address.Peer is not null) throw Wrong($"leave the final /p2p/ out of {address}: this command adds the node's peer id");
            return address.Parts.Any(part => part is ("ip4", "0.0.0.0") or ("ip6", "::") or ("tcp" or "udp", "0"))
                ? throw Wrong($"nobody can dial {address}: give the address at which others reach the node")
                : (node, address);
        }
        catch (FormatException e)
        {
            throw Wrong(e.Message);
        }
    }

    private static CommandFailedException Wrong(string message) => new("BAD_ENTRY", message);
}
