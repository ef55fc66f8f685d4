using Vivim.Client;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging;

/// <summary>Passes a device's calls to a real node, and lets a test change the answers as an operator could.</summary>
internal sealed class MeddlingNode(IMessagingClient node) : IMessagingClient
{
    public IMessagingClient Honest { get; set; } = node;

    public Action<ReadEntriesRequest, ReadEntriesResponse> OnRead { get; set; } = (_, _) => { };

    public Action<ListKeyPackagesResponse> OnKeyPackages { get; set; } = _ => { };

    /// <summary>Gets the request, and the way to the node.</summary>
    public Func<AppendEntryRequest, Func<Task<AppendEntryResponse>>, Task<AppendEntryResponse>> OnAppend { get; set; } =
        (_, append) => append();

    /// <summary>As <see cref="OnAppend"/>, for a batch.</summary>
    public Func<AppendEntriesRequest, Func<Task<AppendEntriesResponse>>, Task<AppendEntriesResponse>> OnBatch { get; set; } =
        (_, append) => append();

    public List<SignedEntry> Appended { get; } = [];

    public Task<GetMailboxResponse> GetMailboxAsync(string pageToken = "", CancellationToken cancellationToken = default) =>
        Honest.GetMailboxAsync(pageToken, cancellationToken);

    public Task<GetMailboxResponse> ListMailboxAsync(
        GetMailboxRequest request, CancellationToken cancellationToken = default) =>
        Honest.ListMailboxAsync(request, cancellationToken);

    public IAsyncEnumerable<MailboxSignal> WatchMailboxAsync(CancellationToken cancellationToken = default) =>
        Honest.WatchMailboxAsync(cancellationToken);

    public Task AnswerContactAsync(AnswerContactRequest request, CancellationToken cancellationToken = default) =>
        Honest.AnswerContactAsync(request, cancellationToken);

    public Task PublishKeyPackageAsync(PublishKeyPackageRequest request, CancellationToken cancellationToken = default) =>
        Honest.PublishKeyPackageAsync(request, cancellationToken);

    public async Task<ListKeyPackagesResponse> ListKeyPackagesAsync(
        ListKeyPackagesRequest request, CancellationToken cancellationToken = default)
    {
        var answer = await Honest.ListKeyPackagesAsync(request, cancellationToken);
        OnKeyPackages(answer);
        return answer;
    }

    public Task<AppendEntryResponse> AppendEntryAsync(
        AppendEntryRequest request, CancellationToken cancellationToken = default)
    {
        Appended.Add(request.Entry);
        return OnAppend(request, () => Honest.AppendEntryAsync(request, cancellationToken));
    }

    public async Task<AppendAndReadResponse> AppendAndReadAsync(
        AppendAndReadRequest request, CancellationToken cancellationToken = default)
    {
        Appended.Add(request.Append.Entry);
        var response = new AppendAndReadResponse();
        response.Appended = await OnAppend(request.Append, async () =>
        {
            var answer = await Honest.AppendAndReadAsync(request, cancellationToken);
            response.Page = answer.Page;
            return answer.Appended;
        });
        if (response.Page is { } page) OnRead(request.Read, page);
        return response;
    }

    public Task<AppendEntriesResponse> AppendEntriesAsync(
        AppendEntriesRequest request, CancellationToken cancellationToken = default) =>
        OnBatch(request, () => Honest.AppendEntriesAsync(request, cancellationToken));

    public Task<RestoreEntriesResponse> RestoreEntriesAsync(
        RestoreEntriesRequest request, CancellationToken cancellationToken = default) =>
        Honest.RestoreEntriesAsync(request, cancellationToken);

    public async Task<ReadEntriesResponse> ReadEntriesAsync(
        ReadEntriesRequest request, CancellationToken cancellationToken = default)
    {
        var answer = await Honest.ReadEntriesAsync(request, cancellationToken);
        OnRead(request, answer);
        return answer;
    }

    public Task<GetIceServersResponse> GetIceServersAsync(CancellationToken cancellationToken = default) =>
        Honest.GetIceServersAsync(cancellationToken);

    public Task<PublicCircle> GetPublicCircleAsync(string circle, CancellationToken cancellationToken = default) =>
        Honest.GetPublicCircleAsync(circle, cancellationToken);

    public Task<ListPublicCirclesResponse> ListPublicCirclesAsync(
        string pageToken = "", CancellationToken cancellationToken = default) =>
        Honest.ListPublicCirclesAsync(pageToken, cancellationToken);
}
