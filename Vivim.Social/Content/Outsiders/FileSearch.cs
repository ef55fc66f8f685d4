using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content.Outsiders;

/// <summary>Looks for one file at ever more outsiders, and asks none of them twice (docs/spec/content.md).</summary>
internal sealed class FileSearch(OutsiderClient client, Cid file)
{
    private const int MaxProxies = 3;

    private readonly HashSet<PeerId> asked = [];
    private readonly List<RefusedSender> refused = [];
    private bool isUnknown = true;

    /// <summary>Looks for a file that may have come with a message: at neighbours, then at the senders' operators.</summary>
    /// <param name="reader">Null to dial nobody.</param>
    public async Task<ContentReader?> FindPrivate(Reach reach, string? reader, CancellationToken cancellation)
    {
        if (await Ask(await client.Choose(reach, cancellation), cancellation) is { } found) return found;
        if (reader is null || asked.Count == 0 || client.GetFinder() is not { } finder) return null;
        return await AskOperatorsOf(await finder.ListSenders(reader, cancellation), finder, cancellation);
    }

    /// <summary>Looks for a file of a post or a profile: at neighbours, at its authors' operators, then at any node.</summary>
    /// <param name="mayDelegate">Whether a node that cannot dial may have a few neighbours fetch the file.</param>
    public async Task<ContentReader?> FindPublic(IReadOnlyList<Did> authors, bool mayDelegate, CancellationToken cancellation)
    {
        if (await Ask(await client.Choose(Reach.Strangers, cancellation), cancellation) is { } near) return near;
        var finder = client.GetFinder();
        if (finder is not null && asked.Count > 0)
        {
            if (await AskOperatorsOf(authors, finder, cancellation) is { } original) return original;
            await finder.Explore(cancellation);
        }

        if (await Ask(await client.Choose(Reach.Network, cancellation), cancellation) is { } copy) return copy;
        if (!mayDelegate || finder is { CanDial: true }) return null;
        var proxies = await client.Choose(Reach.Strangers, cancellation);
        return await Open([.. proxies.Take(MaxProxies)], asksToFetch: true, cancellation);
    }

    /// <summary>Says why the search has found nothing.</summary>
    public CallRefusedException Explain(Survey members) => isUnknown
        ? members.Unknown(file, asked.Count == 0 ? "" : $", and {asked.Count} outsiders")
        : ContentReader.Unavailable($"{file}, which an outsider may hold", refused);

    /// <summary>The first operator is by far the likeliest, so the others are dialled only after it.</summary>
    private async Task<ContentReader?> AskOperatorsOf(
        IReadOnlyList<Did> persons, IOperatorFinder finder, CancellationToken cancellation)
    {
        var operators = await finder.ListOperators(persons, cancellation);
        if (operators.Count == 0) return null;
        return await DialAndAsk(operators[..1]) ?? await DialAndAsk(operators[1..]);

        async Task<ContentReader?> DialAndAsk(List<string> names)
        {
            await Task.WhenAll(names.Select(name => finder.Connect(name, cancellation)));
            // A member without a transport cannot tell which of the others' peers is whose.
            var nodes = client.Neighbours.Count > 0
                ? names.SelectMany(client.ListNodesOf)
                : await client.Choose(Reach.Network, cancellation);
            return await Ask(nodes, cancellation);
        }
    }

    private Task<ContentReader?> Ask(IEnumerable<Outsider> outsiders, CancellationToken cancellation) =>
        Open([.. outsiders.Where(outsider => asked.Add(outsider.Id))], asksToFetch: false, cancellation);

    private async Task<ContentReader?> Open(List<Outsider> outsiders, bool asksToFetch, CancellationToken cancellation)
    {
        if (outsiders.Count == 0) return null;
        var foreign = new OutsiderFile(client, file, outsiders, asksToFetch);
        if (await foreign.Open(cancellation) is { } tree) return new ContentReader(tree, foreign);
        isUnknown &= foreign.IsUnknown;
        refused.AddRange(foreign.Refused);
        return null;
    }
}
