using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Talking;

/// <summary>The posts for friends and circles, which only this device can read and merge into a feed or a search.</summary>
internal sealed class PrivateFeed : IDisposable
{
    private readonly SigningKey ownedKey;
    private readonly HashSet<string> muted;
    private readonly HashSet<string> silenced;
    private readonly MutedWords mutedWords;

    private PrivateFeed(SigningKey key, MessageDevice device, IEnumerable<V1.Preference> preferences)
    {
        var names = preferences.ToLookup(one => one.Kind, one => one.Name);
        ownedKey = key;
        muted = [.. names[V1.PreferenceKind.Mute], .. names[V1.PreferenceKind.Block]];
        silenced = [.. names[V1.PreferenceKind.Notify]];
        mutedWords = new MutedWords(names[V1.PreferenceKind.MuteWord]);
        Device = device;
    }

    public MessageDevice Device { get; }

    /// <summary>
    /// Receives the user's new posts.
    /// Without a key or a mailbox it returns null, and so it does with a warning after a failure.
    /// </summary>
    /// <param name="isWatched">Whether an empty mailbox counts too, since posts may yet come.</param>
    /// <param name="mayClaim">Whether a person without a mailbox gets one here, for other operators to find.</param>
    public static async Task<PrivateFeed?> TryOpenAsync(
        CommandContext context, CancellationToken cancellationToken, bool isWatched = false, bool mayClaim = false)
    {
        if (!context.HasKey) return null;
        var key = context.OpenKey();
        MessageDevice? device = null;
        PrivateFeed? feed = null;
        var expectsPosts = isWatched;
        try
        {
            if (await FindMailboxAsync(context, key, cancellationToken) is not { } mailbox) return null;
            expectsPosts |= mailbox.Items.Count > 0;
            mayClaim &= mailbox.HasPeers;
            if (!expectsPosts && !mayClaim) return null;
            device = await DeviceFolder.OpenAsync(context, key, cancellationToken);
            // A mailbox can exist without a name on the chain, and reading a feed must not move that one either.
            mayClaim = mayClaim && !device.History.HasArchiveElsewhere(mailbox.Home);
            if (mayClaim && mailbox.Items.Count == 0 && await MayHaveLostEndpointAsync(context, device, cancellationToken))
            {
                mayClaim = false;
                context.Terminal.Warn(
                    "your keys have changed, so people at other operators cannot reach you until you run "
                    + "'vivim messages' at your own operator's node");
            }

            if (!expectsPosts && !mayClaim) return null;
            var claim = mayClaim ? MailboxClaim.IfMissing : MailboxClaim.None;
            context.Terminal.ShowWarnings(await device.SyncAsync(claim, cancellationToken));
            var preferences = await context.Client.Feeds(key).PreferencesAsync(cancellationToken);
            return feed = new PrivateFeed(key, device, preferences);
        }
        catch (VivimException e) when (!expectsPosts && e.Reason is "MAILBOX_ELSEWHERE" or "SIGNER_NOT_AUTHORIZED")
        {
            return null;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            if (e is not VivimException { Reason: VivimException.Unreachable })
            {
                context.Terminal.Warn($"private posts are left out: {e.Message}");
            }

            return null;
        }
        finally
        {
            if (feed is null) device?.Dispose();
            if (feed is null) key.Dispose();
        }
    }

    /// <summary>Whether anything waits for the key's person. Somebody who never uses messages gets no store.</summary>
    public static async Task<bool> HasMailAsync(
        CommandContext context, SigningKey key, CancellationToken cancellationToken) =>
        await FindMailboxAsync(context, key, cancellationToken) is { Items.Count: > 0 };

    /// <summary>
    /// Opens the device to tell private ids from public ones. It then knows its own posts whatever the node answers.
    /// </summary>
    public static async Task<PrivateFeed?> OpenForLookupAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (await TryOpenAsync(context, cancellationToken) is { } feed) return feed;
        if (!context.HasKey) return null;
        var key = context.OpenKey();
        PrivateFeed? local = null;
        try
        {
            if (!DeviceFolder.Exists(context, key)) return null;
            return local = new PrivateFeed(key, await DeviceFolder.OpenAsync(context, key, cancellationToken), []);
        }
        finally
        {
            if (local is null) key.Dispose();
        }
    }

    /// <summary>Lists the posts that are not deleted or muted, newest first.</summary>
    public IEnumerable<V1.SocialMessage> List(MessageQuery query) =>
        Device.History.List(query with { OnlyPosts = true }).Where(IsShown);

    /// <summary>Lists the device's notifications that are not muted or turned off, newest first.</summary>
    public IEnumerable<PrivateNotification> ListNotifications() => Device.Notifications.List()
        .Where(one => !muted.Contains(one.Actor) && !IsMuted(one.Message) && !silenced.Contains(KebabCase.Of($"{one.Kind}")));

    public bool IsShown(V1.SocialMessage post) =>
        post is { IsPost: true, IsDeleted: false } && !IsMuted(post);

    /// <summary>Yields a way to show each post that arrives or changes.</summary>
    public IAsyncEnumerable<Action> Watch(
        CommandContext context,
        string? conversation,
        Func<V1.SocialMessage, bool> isWanted,
        CancellationToken cancellationToken)
    {
        return MessageWatch.Read(context, Device, conversation, post => IsShown(post) && isWanted(post), cancellationToken)
            .Select(Action (item) => () => Show(item));

        void Show(WatchedMessage item) =>
            item.Show(context.Terminal, MergedPage.ToJson(item.Message, item.Output.NameOf(item.Message.Sender)));
    }

    public void Dispose()
    {
        Device.Dispose();
        ownedKey.Dispose();
    }

    /// <summary>No node can read these posts, so the device applies the muted words.</summary>
    private bool IsMuted(V1.SocialMessage post) =>
        muted.Contains(post.Sender) || (post.Sender != $"{Device.Person}" && mutedWords.AreIn(post.Content?.Text ?? ""));

    /// <summary>A key operation erases the endpoint, so its absence then does not show that there is no mailbox.</summary>
    private static async Task<bool> MayHaveLostEndpointAsync(
        CommandContext context, MessageDevice device, CancellationToken cancellationToken)
    {
        var history = await context.Client.GetKeyHistoryAsync(device.Person, genesis: null, cancellationToken);
        if (history is not { Entries.Count: > 1 }) return false;
        var identity = await context.Client.GetIdentityAsync(device.Person, cancellationToken);
        return identity.Endpoints.All(endpoint => endpoint.Type != MailboxEndpoint.Type);
    }

    /// <returns>Null if the key cannot use messages.</returns>
    private static async Task<V1.GetMailboxResponse?> FindMailboxAsync(
        CommandContext context, SigningKey key, CancellationToken cancellationToken)
    {
        ErrorReason[] unable = [ErrorReason.NotAPerson, ErrorReason.NotAResident, ErrorReason.SignerNotAuthorized];
        try
        {
            return await context.Client.Messaging(key).GetMailboxAsync("", cancellationToken);
        }
        catch (VivimException e) when (unable.Any(reason => reason.Name == e.Reason))
        {
            return null;
        }
    }
}
