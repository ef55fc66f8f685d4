using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Friends;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Calls;

/// <summary>Answers other operators from this cluster alone, and passes on the requests of members. Thread-safe.</summary>
internal sealed class PeerServer(
    PeerCalls calls, OperatorLinks links, HomeKey home, EntryIntake intake, MailboxReader reader)
{
    /// <summary>The most persons in one request for key packages.</summary>
    public const int MaxPersons = 50;

    /// <summary>How long a node waits for another operator to append an entry.</summary>
    public static readonly TimeSpan AppendTimeout = TimeSpan.FromSeconds(10);

    public required CancellationToken Stopping { get; init; }

    public required OperatorDialer Dialer { get; init; }

    public required EntryRestorer Restorer { get; init; }

    public required ReplicaExchange Replicas { get; init; }

    public required FriendRequests Friends { get; init; }

    /// <returns>Null to stay silent.</returns>
    /// <exception cref="MalformedException">
    /// The peer has sent what no honest one sends, and the router penalizes it.
    /// </exception>
    public async Task<PeerAnswer?> Answer(PeerId from, PeerRequest request)
    {
        if (from.IsMember)
        {
            var priority = request.Identify is null ? DemandPriority.Urgent : DemandPriority.Background;
            await Dialer.Connect(request.PassTo, priority, Stopping);
            return await links.AskDirectly(
                request.PassTo, new PeerRequest(request) { PassTo = "" }, AppendTimeout, Stopping);
        }

        return request switch
        {
            { Identify: not null } => new PeerAnswer { Home = await links.ProveSelf(Stopping), TakesAppends = true },
            { Locate: { } asked } => new PeerAnswer { Located = new HomePeers { Peers = { links.Locate(asked.Home) } } },
            { Push: { } push } => new PeerAnswer { Sequence = await Replicate(from, push) },
            { PushNotices: { } push } => new PeerAnswer { Sequence = await Replicate(from, push) },
            { Append: { } append } => await Append(from, append),
            { AppendBatch: { } batch } => new PeerAnswer
            {
                Sequence = await intake.Append(intake.Verify(batch), await home.GetName(Stopping), NameOrigin(from), Stopping),
            },
            { Restore: { } restore } => new PeerAnswer { Restored = await Restore(from, restore) },
            { Compare: { } asked } =>
                new PeerAnswer { Heads = await Replicas.Answer(await RequireHome(from, asked.Proof), asked, Stopping) },
            { Pull: { } asked } =>
                new PeerAnswer { Slice = await Replicas.Answer(await RequireHome(from, asked.Proof), asked, Stopping) },
            { KeyPackages: { } asked } => new PeerAnswer { KeyPackages = await ListKeyPackages(asked) },
            { PublicCircle: { } asked } => new PeerAnswer { PublicCircle = await GetPublicCircle(asked.Circle) },
            { FriendRequest: { } news } => await TakeFriendRequest(from, news),
            _ => throw ErrorReason.MethodUnknown.Because("the operator does not know this request"),
        };
    }

    private string NameOrigin(PeerId from) => calls.IsStranger(from) ? "strangers" : from.Value;

    /// <summary>Returns the other home for which a peer speaks.</summary>
    private async Task<string> RequireHome(PeerId from, HomeProof? proof)
    {
        var sender = home.Verify(proof, from) ?? throw new MalformedException("a request has no proof of its home");
        return sender == await home.GetName(Stopping)
            ? throw ErrorReason.CircleForbidden.Because("two clusters have one home key")
            : sender;
    }

    private async Task<ulong> Replicate(PeerId from, Push push)
    {
        await RequireHome(from, push.Proof);
        return await intake.Replicate(push, await home.GetName(Stopping), calls.IsStranger(from), Stopping);
    }

    private Task<RestoreEntriesResponse> Restore(PeerId from, RestoreEntriesRequest request)
    {
        EntryRestorer.Validate(request);
        return Restorer.Restore(request, endorser: null, NameOrigin(from), Stopping);
    }

    private async Task<PeerAnswer> Append(PeerId from, AppendEntryRequest request)
    {
        var entry = intake.Verify(request.Entry);
        if (entry.Body.Create is not null)
        {
            throw ErrorReason.CircleForbidden.Because("create a circle at your own operator");
        }

        var sequence = await intake.Append([entry], await home.GetName(Stopping), NameOrigin(from), Stopping);
        return new PeerAnswer { Sequence = sequence, Stamp = (await home.GetStamps(Stopping)).Issue(request.Entry, sequence) };
    }

    private async Task<PeerAnswer> TakeFriendRequest(PeerId from, FriendRequestNews news)
    {
        await Friends.Receive(news, NameOrigin(from), Stopping);
        return new PeerAnswer { Sequence = 0 };
    }

    private async Task<ListKeyPackagesResponse> ListKeyPackages(ListKeyPackagesRequest request)
    {
        if (request.Persons.Count > MaxPersons) throw new MalformedException("a request names too many persons");
        var persons = request.Persons.Select(person => CircleFields.ParsePerson(person).ToString()).ToList();
        return new ListKeyPackagesResponse { Persons = { await reader.ListKeyPackages(persons, Stopping) } };
    }

    private async Task<PublicCircle> GetPublicCircle(string circle) =>
        (CircleFields.IsId(circle) ? await reader.FindPublicCircle(circle, Stopping) : null)
        ?? throw ErrorReason.CircleUnknown.Because();
}
