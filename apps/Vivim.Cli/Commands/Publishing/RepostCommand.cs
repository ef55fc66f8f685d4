using System.CommandLine;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Commands.Syncing;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Publishing;

/// <summary><c>vivim repost</c>.</summary>
internal static class RepostCommand
{
    public static Command Build(CommandRunner vivim)
    {
        var post = IdArgument.Post();
        var undo = SocialArguments.Undo("Take your repost back");
        var command = new Command("repost", "Pass a public post on to your followers") { post, undo };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var id = await context.ResolveIdAsync(post, cancellationToken);
            await PrivatePosts.RequirePublicAsync(context, id, cancellationToken);
            var shown = await FindAsync(context, id, cancellationToken);
            if (shown is { IsRepost: true })
            {
                id = Hash256.FromHex(shown.Quote);
                shown = await FindAsync(context, id, cancellationToken);
            }

            var own = shown is { OwnRepost.Length: > 0 } ? Hash256.FromHex(shown.OwnRepost) : (Hash256?)null;
            if (context.Arguments.GetValue(undo))
            {
                await UndoAsync(context, person, id, own, cancellationToken);
                return;
            }

            if (own is not null) throw new CommandFailedException("ALREADY_REPOSTED", $"you have reposted it already, as {own}");
            var upload = new AttachmentUpload(context, person);
            var receipt = await upload.PublishAsync(
                () => person.RepostAsync(id, cancellationToken), posted => Hash256.FromHex(posted.TransactionId));
            upload.ShowReceipt(receipt, "post");
        });
    }

    private static async Task<V1.FeedPost?> FindAsync(CommandContext context, Hash256 id, CancellationToken cancellationToken)
    {
        using var key = context.OpenKey();
        return await context.Client.Feeds(key).FindAsync(id, cancellationToken);
    }

    /// <summary>The node names the post to delete, so a proof must show that it quotes this one.</summary>
    private static async Task UndoAsync(
        CommandContext context, Person person, Hash256 original, Hash256? own, CancellationToken cancellationToken)
    {
        if (own is not { } repost
            || (await ProofCommands.LatestFactAsync(context, SocialKey.Post(repost), cancellationToken)).PostOf(repost)?.Quote?.Id != original)
        {
            throw new CommandFailedException("NOT_REPOSTED", "this node shows no repost of yours of that post");
        }

        context.Terminal.ShowReceipt(await person.DeleteAsync(repost, cancellationToken));
        new PublishedFolder(context.Keys, person.Did).Remove(repost);
    }
}
