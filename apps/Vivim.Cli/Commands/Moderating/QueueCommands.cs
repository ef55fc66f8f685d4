using System.CommandLine;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Vivim.Cli.Commands.Overseeing;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Input;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Moderating;

/// <summary><c>vivim moderation queue|dismiss</c>.</summary>
internal static class QueueCommands
{
    public static Command Build(CommandRunner vivim) =>
        new("moderation", "The queue of private reports, appeals and agents' proposals") { List(vivim), Dismiss(vivim) };

    private static Command List(CommandRunner vivim)
    {
        var offset = new Option<uint>("--offset") { Description = "How many items to skip", HelpName = "N" };
        var command = new Command("queue", "List what waits, oldest first. The page /operate also shows the pictures") { offset };
        return vivim.Moderate(command, async (moderation, context, cancellationToken) =>
        {
            var skipped = context.Arguments.GetValue(offset);
            var queue = await moderation.ListQueueAsync(new() { Offset = skipped }, cancellationToken);
            var formatter = new JsonFormatter(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));
            context.Terminal.Show(JsonNode.Parse(formatter.Format(queue)), page =>
            {
                if (queue.Total == 0) page.Line($"Nothing waits for a moderator.");
                foreach (var item in queue.Items) Write(page, item);
                var next = skipped + queue.Items.Count;
                if (next < queue.Total) page.Line($"{queue.Total - next} more: add --offset {next}");
            });
        });
    }

    private static Command Dismiss(CommandRunner vivim)
    {
        var ids = new Argument<string[]>("REPORT") { Description = "A report's id", Arity = ArgumentArity.OneOrMore };
        var command = new Command("dismiss", "Close reports without a takedown") { ids };
        return vivim.Moderate(command, async (moderation, context, cancellationToken) =>
        {
            var dismissed = Array.ConvertAll(context.Arguments.GetRequiredValue(ids), PastedText.CleanCode);
            await moderation.DismissReportsAsync(new() { Ids = { dismissed } }, cancellationToken);
            context.Terminal.ShowLine(new { dismissed }, $"dismissed: {string.Join(' ', dismissed)}");
        });
    }

    private static void Write(Page page, QueueItem item)
    {
        Write(page, UtcTime.Of(item.CreatedMs), item.Subject ?? new());
        foreach (var other in item.Context) Write(page, $"  {other.Relation}", other);
        foreach (var report in item.Reports)
        {
            page.Line($"  report {report.Id}: {KebabCase.Of($"{report.Reason}")}, by {report.Reporter}");
            if (report.Comment.Length > 0) page.Quote(report.Comment);
            if (report.Snapshot is not null) Write(page, "  as reported:", report.Snapshot);
            foreach (var message in report.Messages)
            {
                var proof = message.IsProven ? "proven" : "unproven";
                page.Line($"  message of {message.Author} ({proof}, pictures: {message.Pictures.Count})");
                if (message.IsEdit) page.Line($"  it is an edit");
                if (message.IsByFormerKey) page.Line($"  its key has since been replaced or removed, perhaps after a theft");
                if (message.IsByAgent) page.Line($"  an AI has sent it with the author's permission");
                page.Quote(message.Text);
            }
        }

        if (item.Appealed is not null) TakedownOutput.Write(page, item.Appealed);
        if (item.Proposal is { } proposal)
        {
            page.Line($"  decision {proposal.Id} of {proposal.Agent} proposes {proposal.Call?.Tool}: {proposal.Reason}");
            if (proposal.Note.Length > 0) page.Line($"  it waits because: {proposal.Note}");
            var shown = item.Context.Select(one => one.Target).Append(item.Subject?.Target).ToHashSet();
            page.WriteTexts(proposal.Texts.Where(text => !shown.Contains(text.Id)));
        }

        page.Line($"");
    }

    private static void Write(Page page, string lead, ReviewedContent content)
    {
        var author = content.Kind == TargetKind.Post ? $" by {content.Author}" : "";
        page.Line($"{lead} {KebabCase.Of($"{content.Kind}")} {content.Target}{author}");
        if (content.Text.Length > 0) page.Quote(content.Text);
        if (content.Missing.Length > 0) page.Line($"  no text: {content.Missing}");
        foreach (var file in content.Attachments) page.Line($"  file {file.Cid} {file.MediaType}");
        foreach (var label in content.Labels) page.Line($"  {label}");
    }
}
