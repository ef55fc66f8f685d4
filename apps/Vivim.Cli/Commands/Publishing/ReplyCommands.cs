using System.CommandLine;
using Vivim.Cli.Commands.Talking;
using Vivim.Client;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Publishing;

/// <summary><c>vivim replies limit|hide|unhide</c>: an author's control of a thread, at every operator.</summary>
internal static class ReplyCommands
{
    private const string LimitDescription = "Who may reply. 'followed' are those whom you follow or mention";

    private static readonly Dictionary<string, V1.ReplyLimit> Limits = new()
    {
        ["everybody"] = V1.ReplyLimit.None,
        ["followed"] = V1.ReplyLimit.Followed,
        ["mentioned"] = V1.ReplyLimit.Mentioned,
        ["nobody"] = V1.ReplyLimit.Nobody,
    };

    /// <summary>The limit of a new thread.</summary>
    public static readonly Option<string> LimitOption =
        new Option<string>("--replies") { Description = LimitDescription }.AcceptOnlyFromAmong([.. Limits.Keys]);

    public static V1.ReplyLimit ParseLimit(string? word) => word is null ? V1.ReplyLimit.None : Limits[word];

    public static Command Build(CommandRunner vivim)
    {
        var limit = new Argument<string>("WHO") { Description = LimitDescription }.AcceptOnlyFromAmong([.. Limits.Keys]);
        return new Command("replies", "Control your threads. Everybody can see these choices")
        {
            Change(
                vivim,
                new Command("limit", "Change who may reply in your thread. Earlier replies stay") { limit },
                (person, post, arguments, token) => person.LimitRepliesAsync(post, ParseLimit(arguments.GetValue(limit)), token)),
            Change(
                vivim,
                new Command("hide", "Hide a reply in your thread from all readers"),
                (person, post, _, token) => person.HideReplyAsync(post, token)),
            Change(
                vivim,
                new Command("unhide", "Show a hidden reply again"),
                (person, post, _, token) => person.UnhideReplyAsync(post, token)),
        };
    }

    private static Command Change(
        CommandRunner vivim, Command command, Func<Person, Hash256, ParseResult, CancellationToken, Task<V1.TransactionReceipt>> send)
    {
        var post = IdArgument.Post();
        command.Arguments.Insert(0, post);
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var id = await context.ResolveIdAsync(post, cancellationToken);
            await PrivatePosts.RequirePublicAsync(context, id, cancellationToken);
            context.Terminal.ShowReceipt(await send(person, id, context.Arguments, cancellationToken));
            context.Terminal.Remark($"This choice is public: everybody can see it on the chain.");
        });
    }
}
