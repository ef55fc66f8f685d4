using System.Runtime.CompilerServices;
using Vivim.Actors.Peers;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Calls;

/// <summary>
/// The calls of messaging.proto, for the gateway. Each refuses by throwing <see cref="CallRefusedException"/>. Thread-safe.
/// </summary>
public sealed class NodeMessaging : IMessaging
{
    /// <summary>The size of a page of entries, unless one entry is larger.</summary>
    public const int PageBytes = EntryTable.PageBytes;

    private const int MaxKeyPackageBytes = 1_024;
    private const int MaxWatchedCircles = 5_000;

    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan SignalSpacing = TimeSpan.FromMilliseconds(100);

    private readonly EntityContext context;
    private readonly EntityRegions entities;
    private readonly EntryIntake intake;
    private readonly EntryRestorer restorer;
    private readonly MailboxReader mailboxes;
    private readonly OperatorClient operators;
    private readonly HomeKey home;

    internal NodeMessaging(
        EntityContext context,
        EntityRegions entities,
        EntryIntake intake,
        EntryRestorer restorer,
        MailboxReader mailboxes,
        OperatorClient operators,
        HomeKey home)
    {
        this.context = context;
        this.entities = entities;
        this.intake = intake;
        this.restorer = restorer;
        this.mailboxes = mailboxes;
        this.operators = operators;
        this.home = home;
    }

    /// <inheritdoc/>
    public required ChatMessageOptions Options { get; init; }

    /// <summary>Set by the server that makes this.</summary>
    internal KeyVersions Versions { get; init; } = null!;

    /// <summary>The STUN and TURN servers for calls.</summary>
    public required IceSettings Ice { get; init; }

    /// <summary>How long the operator keeps an entry without its payload.</summary>
    public required TimeSpan KeepHeaders { get; init; }

    /// <summary>Lists the servers for a call, with a new TURN credential for the person.</summary>
    public GetIceServersResponse GetIceServers(Did person)
    {
        var response = new GetIceServersResponse { IsRelayOnly = Ice.IsRelayOnly };
        var urls = Ice.Servers.ToLookup(server => server.IsTurn, server => $"{server}");
        if (urls.Contains(false)) response.Servers.Add(new IceServer { Urls = { urls[false] } });
        if (!urls.Contains(true)) return response;

        var credential = Ice.IssueCredential($"{person}", DateTimeOffset.FromUnixTimeMilliseconds(context.NowMs));
        response.Servers.Add(
            new IceServer { Urls = { urls[true] }, Username = credential.Username, Credential = credential.Password });
        response.ExpiresMs = credential.Expires.ToUnixTimeMilliseconds();
        return response;
    }

    /// <inheritdoc/>
    public Task<string> GetHome(CancellationToken cancellation) => home.GetName(cancellation);

    /// <inheritdoc/>
    public Task<CircleHead?> FindCircle(string circle, CancellationToken cancellation) => context.Store.Read(
        sql => CircleTable.FindEnd(sql, circle) is { } end ? new CircleHead(end.Roster, end.Epoch) : null,
        cancellation);

    /// <inheritdoc/>
    public Task<List<Roster>> ListRosters(Did person, CancellationToken cancellation) => context.Store.Read(
        sql => MemberTable.ListCircles(sql, person.ToString(), MaxWatchedCircles)
            .Select(circle => CircleTable.FindRoster(sql, circle))
            .OfType<Roster>()
            .ToList(),
        cancellation);

    /// <summary>Lists one page of the reader's circles.</summary>
    public async Task<GetMailboxResponse> GetMailbox(
        Reader reader, GetMailboxRequest request, CancellationToken cancellation)
    {
        ValidatePageToken(request.PageToken);
        var response = await mailboxes.ListMailbox(reader, request, cancellation);
        response.HasNotices = true;
        response.HasHealing = true;
        response.HasWithdrawals = true;
        response.KeepHeadersMs = (long)KeepHeaders.TotalMilliseconds;
        response.Home = await home.GetName(cancellation);
        response.HasPeers = operators.IsEnabled;
        response.Options = Options;
        return response;
    }

    /// <summary>Signals now, and then whenever the person's mailbox may have changed.</summary>
    public async IAsyncEnumerable<MailboxSignal> WatchMailbox(
        Did person, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var name = person.ToString();
        using var subscription = context.Signals.Subscribe();
        using var friendNews = context.Signals.Subscribe();
        subscription.Add([name]);
        friendNews.Add([ChangeSignals.OfFriendRequests(person)]);
        while (true)
        {
            subscription.Add(
                await context.Store.Read(sql => MemberTable.ListCircles(sql, name, MaxWatchedCircles), cancellation));
            yield return new MailboxSignal { HasFriendNews = friendNews.TryTake() };
            await Task.Delay(SignalSpacing, context.Clock, cancellation);
            await subscription.Wait(KeepAlive, context.Clock, cancellation);
        }
    }

    /// <summary>Accepts or declines a stranger.</summary>
    public async Task AnswerContact(Did person, AnswerContactRequest request, CancellationToken cancellation)
    {
        Validate(() => CircleFields.ParsePerson(request.Person));
        var command = intake.Charge(person, request.CalculateSize());
        command.Contact = new Contact { Person = request.Person, IsAccepted = request.IsAccepted };
        await entities.Send(command, cancellation);
        SignalMailbox(person);
    }

    /// <inheritdoc/>
    public void SignalMailbox(Did person) => context.Signals.Publish([person.ToString()]);

    /// <summary>Replaces an installation's key package. Only devices decode it.</summary>
    public Task PublishKeyPackage(Did person, PublishKeyPackageRequest request, CancellationToken cancellation)
    {
        if (request.Installation.Length != PublicKey.Size || request.KeyPackage.Length is 0 or > MaxKeyPackageBytes)
        {
            throw ErrorReason.InvalidArgument.Because(
                $"an installation has {PublicKey.Size} bytes, and a key package 1 to {MaxKeyPackageBytes}");
        }

        // It costs no quota, so that a person who may send no more can still receive.
        var package = new StoredKeyPackage { Installation = request.Installation, KeyPackage = request.KeyPackage };
        return entities.Send(new MailboxCommand { Owner = person.ToString(), Publish = package }, cancellation);
    }

    /// <summary>Collects key packages from the persons' operators.</summary>
    public async Task<ListKeyPackagesResponse> ListKeyPackages(
        string origin, ListKeyPackagesRequest request, CancellationToken cancellation)
    {
        if (request.Persons.Count is 0 or > PeerServer.MaxPersons)
        {
            throw ErrorReason.InvalidArgument.Because($"name 1 to {PeerServer.MaxPersons} persons");
        }

        Validate(() => request.Persons.Select(CircleFields.ParsePerson).ToList());
        var found = await operators.ListKeyPackages([.. request.Persons.Distinct()], cancellation);
        var response = new ListKeyPackagesResponse { Persons = { request.Persons.Select(person => found[person]) } };
        response.Version = await Versions.Compute(origin, response.Persons, cancellation);
        return response;
    }

    /// <summary>Appends the caller's entry here, or at the circle's home.</summary>
    public async Task<AppendEntryResponse> AppendEntry(
        Reader caller, AppendEntryRequest request, CancellationToken cancellation)
    {
        var entry = Validate(() => intake.Verify(request.Entry));
        Validate(() => CircleFields.ParseKey(request.Home, "a circle's home"));
        if (entry.Sender != caller.Person) throw ErrorReason.CircleForbidden.Because("the entry is another person's");
        if (request.Home != await home.GetName(cancellation)) return await operators.Append(request, cancellation);
        var sequence = await intake.Append([entry], request.Home, caller.Origin, cancellation);
        var stamps = await home.GetStamps(cancellation);
        return new AppendEntryResponse { Sequence = sequence, Stamp = stamps.Issue(request.Entry, sequence) };
    }

    /// <summary>Appends an entry that was encrypted to remembered keys, if those are current, and reads the log up to it.</summary>
    public async Task<AppendAndReadResponse> AppendAndRead(
        Reader caller, AppendAndReadRequest request, CancellationToken cancellation)
    {
        if (request is not { Append: { } append, Keys: { Version.IsEmpty: false } keys, Read: { } read })
        {
            throw ErrorReason.InvalidArgument.Because("append, read, and keys with a version are required");
        }

        ValidateId(read.Circle);
        var present = await ListKeyPackages(caller.Origin, new() { Persons = { keys.Persons } }, cancellation);
        if (present.Version != keys.Version || append.Home != await home.GetName(cancellation))
        {
            throw ErrorReason.CircleConflict.Because("the members' keys or the operator have changed");
        }

        if (await mailboxes.HasGoneBack(caller, read, cancellation))
        {
            throw ErrorReason.CircleConflict.Because("the circle's log is not the one that you have read");
        }

        var response = new AppendAndReadResponse { Appended = await AppendEntry(caller, append, cancellation) };
        try
        {
            response.Page = await mailboxes.ReadEntries(caller, read, cancellation);
        }
        catch (CallRefusedException)
        {
            // A refusal would say that nothing was appended. The caller's own read meets the cause.
        }

        return response;
    }

    /// <summary>Appends a batch of the caller's messages here, or at the circle's home.</summary>
    public async Task<AppendEntriesResponse> AppendEntries(
        Reader caller, AppendEntriesRequest request, CancellationToken cancellation)
    {
        var entries = Validate(() => intake.Verify(request));
        Validate(() => CircleFields.ParseKey(request.Home, "a circle's home"));
        if (entries[0].Sender != caller.Person) throw ErrorReason.CircleForbidden.Because("the entries are another person's");
        if (request.Home != await home.GetName(cancellation)) return await operators.Append(request, cancellation);
        return new AppendEntriesResponse { Sequence = await intake.Append(entries, request.Home, caller.Origin, cancellation) };
    }

    /// <summary>Hands lost entries back to their circle's home.</summary>
    public async Task<RestoreEntriesResponse> RestoreEntries(
        Reader caller, RestoreEntriesRequest request, CancellationToken cancellation)
    {
        Validate(() =>
        {
            EntryRestorer.Validate(request);
            return CircleFields.ParseKey(request.Home, "a circle's home");
        });
        return request.Home == await home.GetName(cancellation)
            ? await restorer.Restore(request, caller.Person, caller.Origin, cancellation)
            : await operators.Restore(request, cancellation);
    }

    /// <summary>Reads one page of a log.</summary>
    public Task<ReadEntriesResponse> ReadEntries(
        Reader reader, ReadEntriesRequest request, CancellationToken cancellation)
    {
        ValidateId(request.Circle);
        return mailboxes.ReadEntries(reader, request, cancellation);
    }

    /// <summary>Reads one page for a reader that keeps no copy of the log, and so need not learn that it has gone back.</summary>
    /// <param name="after">A sequence, which need not be an entry's.</param>
    internal async Task<ReadEntriesResponse> ReadEntriesAfter(Reader reader, string circle, ulong after, CancellationToken cancellation)
    {
        var last = await context.Store.Read(sql => EntryTable.FindLast(sql, circle, after), cancellation);
        return await ReadEntries(reader, new ReadEntriesRequest { Circle = circle, After = last, WithHealing = true }, cancellation);
    }

    /// <summary>Finds a public circle here or at a connected operator.</summary>
    public async Task<PublicCircle> GetPublicCircle(GetPublicCircleRequest request, CancellationToken cancellation) =>
        await operators.FindPublicCircle(ValidateId(request.Circle), cancellation)
        ?? throw ErrorReason.CircleUnknown.Because(
            $"no public circle has the id {request.Circle}, and you are not invited to one");

    /// <summary>Lists one page of the public circles.</summary>
    public Task<ListPublicCirclesResponse> ListPublicCircles(
        ListPublicCirclesRequest request, CancellationToken cancellation) =>
        mailboxes.ListPublicCircles(ValidatePageToken(request.PageToken), cancellation);

    private static string ValidateId(string circle) =>
        CircleFields.IsId(circle)
            ? circle
            : throw ErrorReason.InvalidArgument.Because("a circle's id has 64 hexadecimal digits");

    private static string ValidatePageToken(string token) =>
        token.Length == 0 || CircleFields.IsId(token)
            ? token
            : throw ErrorReason.InvalidArgument.Because("the page token is not one of this list");

    private static T Validate<T>(Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (MalformedException e)
        {
            throw ErrorReason.InvalidArgument.Because(e.Message);
        }
    }
}
