using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Messages;

/// <summary>The posts for friends and circles, which only this device can read and merge into a feed or a search.</summary>
internal sealed class PrivateFeed : IDisposable
{
    private readonly SigningKey key;
    private readonly HashSet<string> muted;

    private PrivateFeed(SigningKey key, MessageDevice device, HashSet<string> muted)
    {
        this.key = key;
        this.muted = muted;
        Device = device;
    }

    public MessageDevice Device { get; }

    /// <summary>
    /// Receives the user's new posts.
    /// Without a key or a mailbox it returns null, and so it does with a warning after a failure.
    /// </summary>
    public static async Task<PrivateFeed?> TryOpenAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (!context.HasKey) return null;
        var key = context.OpenKey();
        MessageDevice? device = null;
        PrivateFeed? feed = null;
        try
        {
            if (!await HasMailAsync(context, key, cancellationToken)) return null;
            device = await DeviceFolder.OpenAsync(context, key, cancellationToken);
            context.Terminal.ShowWarnings(await device.SyncAsync(MailboxClaim.None, cancellationToken));
            var preferences = await context.Client.Feeds(key).PreferencesAsync(cancellationToken);
            var muted = preferences.Where(one => one.Kind is V1.PreferenceKind.Mute or V1.PreferenceKind.Block)
                .Select(one => one.Name);
            return feed = new PrivateFeed(key, device, [.. muted]);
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
    public static async Task<bool> HasMailAsync(CommandContext context, SigningKey key, CancellationToken cancellationToken)
    {
        ErrorReason[] unable = [ErrorReason.MethodUnknown, ErrorReason.NotAPerson, ErrorReason.SignerNotAuthorized];
        try
        {
            return (await context.Client.Messaging(key).GetMailboxAsync("", cancellationToken)).Items.Count > 0;
        }
        catch (VivimException e) when (unable.Any(reason => reason.Name == e.Reason))
        {
            return false;
        }
    }

    /// <summary>
    /// Opens the feed only if this machine has the key's messages, so that a public post costs no further call.
    /// </summary>
    public static async Task<PrivateFeed?> TryOpenExistingAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (!context.HasKey) return null;
        using var key = context.OpenKey();
        return DeviceFolder.Exists(context, key) ? await TryOpenAsync(context, cancellationToken) : null;
    }

    /// <summary>Lists the posts that are not deleted or muted, newest first.</summary>
    public IEnumerable<V1.SocialMessage> List(MessageQuery query) =>
        Device.History.List(query with { OnlyPosts = true }).Where(IsShown);

    public bool IsShown(V1.SocialMessage post) =>
        post is { IsPost: true, IsDeleted: false } && !muted.Contains(post.Sender);

    /// <summary>Yields a way to show each post that arrives or changes.</summary>
    public IAsyncEnumerable<Action> Watch(
        CommandContext context,
        string? conversation,
        Func<V1.SocialMessage, bool> isWanted,
        CancellationToken cancellationToken) =>
        MessageWatch.Read(context, Device, conversation, post => IsShown(post) && isWanted(post), cancellationToken)
            .Select(Action (item) => () => item.Show(context.Terminal, MergedPage.ToJson(item.Message, item.Output.NameOf(item.Message.Sender))));

    public void Dispose()
    {
        Device.Dispose();
        key.Dispose();
    }
}
