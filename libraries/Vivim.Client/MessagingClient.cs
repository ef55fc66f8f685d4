using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>The calls of messaging.proto, for one person. They carry ciphertext, and nothing here verifies it.</summary>
public interface IMessagingClient
{
    /// <summary>Lists one page of the circles that concern the person.</summary>
    Task<V1.GetMailboxResponse> GetMailboxAsync(string pageToken = "", CancellationToken cancellationToken = default);

    /// <summary>As <see cref="GetMailboxAsync"/>, with all options of the request.</summary>
    Task<V1.GetMailboxResponse> ListMailboxAsync(
        V1.GetMailboxRequest request, CancellationToken cancellationToken = default);

    /// <summary>Signals whenever the mailbox may have changed. It retries an unreachable node for 5 minutes.</summary>
    IAsyncEnumerable<V1.MailboxSignal> WatchMailboxAsync(CancellationToken cancellationToken = default);

    /// <summary>Accepts or declines a stranger's direct messages.</summary>
    Task AnswerContactAsync(V1.AnswerContactRequest request, CancellationToken cancellationToken = default);

    /// <summary>Replaces the key package of an installation.</summary>
    Task PublishKeyPackageAsync(V1.PublishKeyPackageRequest request, CancellationToken cancellationToken = default);

    /// <summary>Lists the key packages of up to 50 persons.</summary>
    Task<V1.ListKeyPackagesResponse> ListKeyPackagesAsync(
        V1.ListKeyPackagesRequest request, CancellationToken cancellationToken = default);

    /// <summary>Appends an entry to a circle's log. It is safe to repeat.</summary>
    Task<V1.AppendEntryResponse> AppendEntryAsync(
        V1.AppendEntryRequest request, CancellationToken cancellationToken = default);

    /// <summary>Appends an entry if the members' keys are still the given ones, and reads the log. It is safe to repeat.</summary>
    Task<V1.AppendAndReadResponse> AppendAndReadAsync(
        V1.AppendAndReadRequest request, CancellationToken cancellationToken = default);

    /// <summary>Appends several messages to a circle's log, all or none. It is safe to repeat.</summary>
    Task<V1.AppendEntriesResponse> AppendEntriesAsync(
        V1.AppendEntriesRequest request, CancellationToken cancellationToken = default);

    /// <summary>Hands entries back to a home that has lost them. It is safe to repeat.</summary>
    Task<V1.RestoreEntriesResponse> RestoreEntriesAsync(
        V1.RestoreEntriesRequest request, CancellationToken cancellationToken = default);

    /// <summary>Reads one page of a circle's log.</summary>
    Task<V1.ReadEntriesResponse> ReadEntriesAsync(
        V1.ReadEntriesRequest request, CancellationToken cancellationToken = default);

    /// <summary>Finds a public circle by its id.</summary>
    Task<V1.PublicCircle> GetPublicCircleAsync(string circle, CancellationToken cancellationToken = default);

    /// <summary>Lists one page of the public circles that the node's operator knows.</summary>
    Task<V1.ListPublicCirclesResponse> ListPublicCirclesAsync(
        string pageToken = "", CancellationToken cancellationToken = default);

    /// <summary>Lists the operator's STUN and TURN servers for a call, with a credential that expires.</summary>
    Task<V1.GetIceServersResponse> GetIceServersAsync(CancellationToken cancellationToken = default);
}

/// <inheritdoc/>
internal sealed class MessagingClient(TokenCalls calls, V1.Messaging.MessagingClient service, TimeProvider time)
    : IMessagingClient
{
    public Task<V1.GetMailboxResponse> GetMailboxAsync(
        string pageToken = "", CancellationToken cancellationToken = default) =>
        ListMailboxAsync(new() { PageToken = pageToken }, cancellationToken);

    public Task<V1.GetMailboxResponse> ListMailboxAsync(
        V1.GetMailboxRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.GetMailboxAsync(request, o), cancellationToken);

    public IAsyncEnumerable<V1.MailboxSignal> WatchMailboxAsync(CancellationToken cancellationToken = default) =>
        ResumableStream.ReadAsync(
            calls.BeginAsync, o => service.WatchMailbox(new(), o), endless: true, time, cancellationToken);

    public Task AnswerContactAsync(V1.AnswerContactRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.AnswerContactAsync(request, o), cancellationToken);

    public Task PublishKeyPackageAsync(
        V1.PublishKeyPackageRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.PublishKeyPackageAsync(request, o), cancellationToken);

    public Task<V1.ListKeyPackagesResponse> ListKeyPackagesAsync(
        V1.ListKeyPackagesRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.ListKeyPackagesAsync(request, o), cancellationToken);

    public Task<V1.AppendEntryResponse> AppendEntryAsync(
        V1.AppendEntryRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.AppendEntryAsync(request, o), cancellationToken);

    public Task<V1.AppendAndReadResponse> AppendAndReadAsync(
        V1.AppendAndReadRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.AppendAndReadAsync(request, o), cancellationToken);

    public Task<V1.AppendEntriesResponse> AppendEntriesAsync(
        V1.AppendEntriesRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.AppendEntriesAsync(request, o), cancellationToken);

    public Task<V1.RestoreEntriesResponse> RestoreEntriesAsync(
        V1.RestoreEntriesRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.RestoreEntriesAsync(request, o), cancellationToken);

    public Task<V1.ReadEntriesResponse> ReadEntriesAsync(
        V1.ReadEntriesRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.ReadEntriesAsync(request, o), cancellationToken);

    public Task<V1.GetIceServersResponse> GetIceServersAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.GetIceServersAsync(new(), o), cancellationToken);

    public Task<V1.PublicCircle> GetPublicCircleAsync(string circle, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.GetPublicCircleAsync(new() { Circle = circle }, o), cancellationToken);

    public Task<V1.ListPublicCirclesResponse> ListPublicCirclesAsync(
        string pageToken = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.ListPublicCirclesAsync(new() { PageToken = pageToken }, o), cancellationToken);
}
