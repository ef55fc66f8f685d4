using System.Runtime.CompilerServices;
using Grpc.Core;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Calls;

namespace Vivim.Tests.Social.Messaging.Histories;

/// <summary>A device's calls to its operator, which can lose a request or an answer.</summary>
/// <param name="stored">Learns of each entry that a home has acknowledged.</param>
internal sealed class HistoryConnection(HistoryPerson person, Func<SignedEntry, ulong, Task> stored)
    : IMessagingClient, IDeviceFiles
{
    private readonly Reader caller = new(person.Did, "history");

    /// <summary>How many calls still succeed before one fails, or a negative number for all.</summary>
    public int CallsLeft { get; set; } = -1;

    /// <summary>The same, for calls that append.</summary>
    public int AppendsLeft { get; set; } = -1;

    /// <summary>Whether the failing call takes effect.</summary>
    public bool LosesAnswer { get; set; }

    /// <summary>Makes the exception of the failing call.</summary>
    public Func<Exception> Failure { get; set; } = Unreachable;

    /// <summary>Learns of each entry before it leaves the device.</summary>
    public required Action<SignedEntry> OnSubmit { get; init; }

    /// <summary>False to hide all notices from the device, which switches the repair off.</summary>
    public bool HasNotices { get; init; } = true;

    /// <summary>Learns how many entries a home has taken back.</summary>
    public required Func<uint, Task> OnRestored { get; init; }

    /// <summary>Learns of each page that reaches the device.</summary>
    public required Action<ReadEntriesRequest, ReadEntriesResponse> OnRead { get; init; }

    /// <summary>Whether a call has gone unanswered since this was last cleared.</summary>
    public bool HasFailed { get; set; }

    public int Calls { get; private set; }

    private NodeMessaging Node => person.Home.Server.Messaging;

    public Task<GetMailboxResponse> GetMailboxAsync(string pageToken = "", CancellationToken cancellationToken = default) =>
        Call(() => Node.GetMailbox(caller, new GetMailboxRequest { PageToken = pageToken }, cancellationToken));

    public Task<GetMailboxResponse> ListMailboxAsync(
        GetMailboxRequest request, CancellationToken cancellationToken = default) =>
        Call(() => Node.GetMailbox(caller, new(request) { WithNotices = HasNotices }, cancellationToken));

    public Task AnswerContactAsync(AnswerContactRequest request, CancellationToken cancellationToken = default) =>
        Call(() => Node.AnswerContact(person.Did, request, cancellationToken));

    public Task PublishKeyPackageAsync(PublishKeyPackageRequest request, CancellationToken cancellationToken = default) =>
        Call(() => Node.PublishKeyPackage(person.Did, request, cancellationToken));

    public Task<ListKeyPackagesResponse> ListKeyPackagesAsync(
        ListKeyPackagesRequest request, CancellationToken cancellationToken = default) =>
        Call(() => Node.ListKeyPackages(caller.Origin, request, cancellationToken));

    public Task<AppendEntryResponse> AppendEntryAsync(
        AppendEntryRequest request, CancellationToken cancellationToken = default)
    {
        OnSubmit(request.Entry);
        if (AppendsLeft-- == 0) CallsLeft = 0;
        return Call(async () =>
        {
            var answer = await Node.AppendEntry(caller, request, cancellationToken);
            await stored(request.Entry, answer.Sequence);
            return answer;
        });
    }

    public async Task<AppendAndReadResponse> AppendAndReadAsync(
        AppendAndReadRequest request, CancellationToken cancellationToken = default)
    {
        OnSubmit(request.Append.Entry);
        if (AppendsLeft-- == 0) CallsLeft = 0;
        var response = await Call(async () =>
        {
            var answer = await Node.AppendAndRead(caller, request, cancellationToken);
            await stored(request.Append.Entry, answer.Appended.Sequence);
            return answer;
        });
        if (response.Page is { } page) OnRead(request.Read, page);
        return response;
    }

    public Task<AppendEntriesResponse> AppendEntriesAsync(
        AppendEntriesRequest request, CancellationToken cancellationToken = default)
    {
        foreach (var entry in request.Entries) OnSubmit(entry);
        if (AppendsLeft-- == 0) CallsLeft = 0;
        return Call(async () =>
        {
            var answer = await Node.AppendEntries(caller, request, cancellationToken);
            var first = answer.Sequence - (ulong)request.Entries.Count + 1;
            foreach (var (i, entry) in request.Entries.Index()) await stored(entry, first + (ulong)i);
            return answer;
        });
    }

    public Task<RestoreEntriesResponse> RestoreEntriesAsync(
        RestoreEntriesRequest request, CancellationToken cancellationToken = default) => Call(async () =>
    {
        var answer = await Node.RestoreEntries(caller, request, cancellationToken);
        await OnRestored(answer.Restored);
        return answer;
    });

    public async Task<ReadEntriesResponse> ReadEntriesAsync(
        ReadEntriesRequest request, CancellationToken cancellationToken = default)
    {
        var page = await Call(() => Node.ReadEntries(caller, request, cancellationToken));
        OnRead(request, page);
        return page;
    }

    public Task PutAsync(Cid cid, Stream file, TransferProgress progress, CancellationToken cancellation) => Call(async () =>
    {
        var bytes = new byte[file.Length];
        file.Position = 0;
        await file.ReadExactlyAsync(bytes, cancellation);
        person.Home.Files[$"{cid}"] = bytes;
        progress(bytes.Length, bytes.Length);
    });

    public Task UnpinAsync(Cid cid, CancellationToken cancellation) =>
        Call(() => Task.FromResult(person.Home.Files.Remove($"{cid}")));

    public Task PinReceivedAsync(Cid cid, CancellationToken cancellation) => Call(() => Task.CompletedTask);

    public Task UnpinReceivedAsync(Cid cid, CancellationToken cancellation) => Call(() => Task.CompletedTask);

    public Task GetAsync(Cid cid, Stream target, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<PublicCircle> GetPublicCircleAsync(string circle, CancellationToken cancellationToken = default) =>
        Call(() => Node.GetPublicCircle(new GetPublicCircleRequest { Circle = circle }, cancellationToken));

    public Task<ListPublicCirclesResponse> ListPublicCirclesAsync(
        string pageToken = "", CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public Task<GetIceServersResponse> GetIceServersAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Signals once and then ends, so that a watcher returns when it has caught up.</summary>
    public async IAsyncEnumerable<MailboxSignal> WatchMailboxAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        yield return await Call(() => Task.FromResult(new MailboxSignal()));
    }

    private static VivimException Unreachable() =>
        VivimException.From(new RpcException(new Status(StatusCode.Unavailable, "")), VivimClient.DefaultNode);

    private Task<bool> Call(Func<Task> call) => Call(async () =>
    {
        await call();
        return true;
    });

    private async Task<T> Call<T>(Func<Task<T>> call)
    {
        Calls++;
        var fails = CallsLeft-- == 0;
        HasFailed |= fails || person.Home.IsDown;
        if (person.Home.IsDown || (fails && !LosesAnswer)) throw Failure();
        try
        {
            var answer = await call();
            return fails ? throw Failure() : answer;
        }
        catch (CallRefusedException e)
        {
            var delayMs = e.Reason.IsTemporary ? 1_000UL : 0;
            throw VivimException.From(new Refused { Reason = e.Reason.Name, Message = e.Message, RetryDelayMs = delayMs });
        }
    }
}
