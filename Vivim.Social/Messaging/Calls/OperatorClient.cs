using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Calls;

/// <summary>Asks whichever operator is responsible, this one included, for a local caller. Thread-safe.</summary>
internal sealed class OperatorClient(
    OperatorLinks links, OperatorDialer dialer, HomeKey home, Routes routes, MailboxReader mailboxes)
{
    private const int MaxSearchedOperators = 64;

    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The refusals of a home that a device acts on. Any other leaves the outcome open.</summary>
    private static readonly string[] FinalReasons =
    [
        .. new[]
        {
            ErrorReason.CircleUnknown, ErrorReason.CircleForbidden, ErrorReason.CircleFull, ErrorReason.CircleConflict,
            ErrorReason.EntryReplayed, ErrorReason.MessageQuotaExceeded, ErrorReason.SignerNotAuthorized,
        }.Select(reason => reason.Name),
    ];

    public bool IsEnabled => links.IsEnabled || dialer.HasMemberWithTransport;

    /// <summary>Passes an entry on to its circle's home.</summary>
    public async Task<AppendEntryResponse> Append(AppendEntryRequest request, CancellationToken cancellation) =>
        await dialer.Ask(request.Home, new PeerRequest { Append = request }, PeerServer.AppendTimeout, cancellation) switch
        {
            { HasSequence: true } answer => new AppendEntryResponse { Sequence = answer.Sequence, Stamp = answer.Stamp },
            { Refusal: { } refusal } when FinalReasons.Contains(refusal.Reason) => throw refusal.ToException(),
            _ => throw RefuseUnreachable(),
        };

    /// <summary>Passes a batch on to its circle's home.</summary>
    public async Task<AppendEntriesResponse> Append(AppendEntriesRequest request, CancellationToken cancellation) =>
        await dialer.Ask(request.Home, new PeerRequest { AppendBatch = request }, PeerServer.AppendTimeout, cancellation) switch
        {
            { HasSequence: true } answer => new AppendEntriesResponse { Sequence = answer.Sequence },
            { Refusal: { } refusal } when FinalReasons.Contains(refusal.Reason) => throw refusal.ToException(),
            _ => throw RefuseUnreachable(),
        };

    /// <summary>Passes lost entries on to their circle's home.</summary>
    public async Task<RestoreEntriesResponse> Restore(RestoreEntriesRequest request, CancellationToken cancellation) =>
        await dialer.Ask(request.Home, new PeerRequest { Restore = request }, PeerServer.AppendTimeout, cancellation) switch
        {
            { Restored: { } restored } => restored,
            _ => throw RefuseUnreachable(),
        };

    public async Task<Dictionary<string, PersonKeyPackages>> ListKeyPackages(
        IReadOnlyList<string> persons, CancellationToken cancellation)
    {
        var self = await home.GetName(cancellation);
        var homes = (await routes.Find(persons, cancellation)).GroupBy(route => route.Value, route => route.Key);
        var answers = await Task.WhenAll(homes.Select(group => group.Key == self || group.Key.Length == 0
            ? mailboxes.ListKeyPackages(group, cancellation)
            : AskForKeyPackages(group.Key, [.. group], cancellation)));
        return answers.SelectMany(answer => answer).ToDictionary(found => found.Person, StringComparer.Ordinal);
    }

    /// <summary>Prefers the home's word, since a replica ends when its last member here leaves.</summary>
    public async Task<PublicCircle?> FindPublicCircle(string circle, CancellationToken cancellation)
    {
        var known = await mailboxes.FindPublicCircle(circle, cancellation);
        if (known?.Terms.Home == await home.GetName(cancellation)) return known;

        var request = new PeerRequest { PublicCircle = new GetPublicCircleRequest { Circle = circle } };
        if (known is { Terms.Home: var named })
        {
            return Accept(await dialer.Ask(named, request, LookupTimeout, cancellation), named, circle) ?? known;
        }

        var neighbours = links.Operators;
        if (await FindAmong(neighbours, request, cancellation) is { } found) return found;
        await dialer.Explore(cancellation);
        return await FindAmong(links.Operators.Except(neighbours), request, cancellation);
    }

    private static CallRefusedException RefuseUnreachable() =>
        ErrorReason.HomeUnreachable.Because("the operator that orders this circle does not answer");

    /// <summary>Returns the answer's circle if it is the one that was asked for, and its home has answered.</summary>
    private static PublicCircle? Accept(PeerAnswer? answer, string from, string circle) =>
        answer?.PublicCircle is { Terms: not null } found
        && found.Terms.Home == from
        && found.CalculateSize() < 8 << 10
        && CircleId.Derive(found.Terms, found.Creator) == circle
            ? found
            : null;

    private async Task<PublicCircle?> FindAmong(IEnumerable<string> operators, PeerRequest request, CancellationToken cancellation)
    {
        var asked = operators.Take(MaxSearchedOperators).Select(async name =>
            Accept(await links.AskDirectly(name, request, LookupTimeout, cancellation), name, request.PublicCircle.Circle));
        await foreach (var answer in Task.WhenEach(asked).WithCancellation(cancellation))
        {
            if (await answer is { } found) return found;
        }

        return null;
    }

    private async Task<List<PersonKeyPackages>> AskForKeyPackages(
        string @operator, List<string> persons, CancellationToken cancellation)
    {
        var request = new PeerRequest { KeyPackages = new ListKeyPackagesRequest { Persons = { persons } } };
        var answer = await dialer.Ask(@operator, request, LookupTimeout, cancellation);
        return answer?.KeyPackages?.Persons is { } found && found.Select(one => one.Person).SequenceEqual(persons)
            ? [.. found]
            : persons.ConvertAll(person => new PersonKeyPackages { Person = person, IsUnknown = true });
    }
}
