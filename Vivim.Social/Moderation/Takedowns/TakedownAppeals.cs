using Microsoft.Extensions.Logging;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Moderation.Requests;
using Vivim.Social.Moderation.Tables;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Moderation.Takedowns;

/// <summary>Shows authors their takedowns, and handles their appeals, as moderation.proto describes.</summary>
public sealed class TakedownAppeals
{
    private const int MaxListed = 100;

    private readonly ModerationStore store;
    private readonly ILogger log;

    internal TakedownAppeals(ModerationStore store, ILogger log)
    {
        this.store = store;
        this.log = log;
    }

    /// <summary>Lists an author's takedowns in force, newest first.</summary>
    public async Task<ListTakedownsResponse> ListOwn(string author, CancellationToken cancellation)
    {
        var own = await store.Read(tables => tables.Takedowns.ListOf(author, MaxListed), cancellation);
        return new ListTakedownsResponse { Takedowns = { own.Select(takedown => takedown.Redact(author)) } };
    }

    /// <summary>Puts an author's appeal into the queue.</summary>
    public Task<Takedown> Appeal(AppealTakedownRequest request, string author)
    {
        var target = Target.Parse(request.Target);
        var text = RequestText.Validate("appeal", request.Text);
        return store.Write(tables =>
        {
            if (tables.Takedowns.Find(target) is not { } takedown || !tables.Takedowns.IsAuthor(author, takedown.Id))
            {
                throw ErrorReason.TakedownUnknown.Because($"no takedown of yours names {target}: see vivim takedown mine");
            }

            takedown.Appeal(author, text, tables.NowMs);
            tables.Takedowns.SaveAppeal(takedown);
            return takedown.Redact(author);
        });
    }

    /// <summary>Rejects the open appeals of a takedown.</summary>
    public async Task<Takedown> Reject(RejectAppealRequest request, string by)
    {
        var target = Target.Parse(request.Target);
        var reason = RequestText.Validate("reason", request.Reason);
        var upheld = await store.Write(tables =>
        {
            var takedown = tables.Takedowns.Require(target);
            takedown.RejectAppeals(reason, by, tables.NowMs);
            return tables.Takedowns.Save(takedown);
        });
        log.LogInformation("{Moderator} has rejected the appeal against takedown {Id}", by, upheld.Id);
        return upheld;
    }
}
