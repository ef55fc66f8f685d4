using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Vivim.Cli.Output;
using Vivim.Devices;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Talking;

/// <summary>A message that has arrived or changed while the user watches.</summary>
internal sealed record WatchedMessage(V1.SocialMessage Message, MessageOutput Output)
{
    public void Show(Terminal terminal, JsonNode json) => terminal.Show(json, page => Output.Write(page, Message));
}

/// <summary>Follows a device's messages.</summary>
internal static class MessageWatch
{
    /// <param name="conversation">Null for all but the requests and the hidden ones.</param>
    public static async IAsyncEnumerable<WatchedMessage> Read(
        CommandContext context,
        MessageDevice device,
        string? conversation,
        Func<V1.SocialMessage, bool> isWanted,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var report in device.WatchAsync(cancellationToken))
        {
            context.Terminal.ShowWarnings(report);
            foreach (var message in report.Confirmed.Where(one => conversation is null || one.Conversation == conversation))
            {
                context.Terminal.Remark($"{MessageOutput.Describe(message.Delivery)}: {message.Id}");
            }

            if (report.Changed.Count == 0) continue;
            var held = device.History.ListCircles().Where(known => known.Status > V1.MailboxStatus.Active)
                .ToLookup(known => known.Conversation);
            var shown = report.Changed.Where(
                one => conversation is null ? !held.Contains(one.Conversation) : one.Conversation == conversation)
                .Where(isWanted)
                .ToList();
            if (conversation is null && report.Changed.Exists(one => held.Contains(one.Conversation)))
            {
                context.Terminal.Remark($"A request is waiting: see 'vivim messages requests'.");
            }

            var output = await MessageOutput.CreateAsync(context, device, shown, cancellationToken);
            foreach (var message in shown) yield return new WatchedMessage(message, output);
        }
    }
}
