using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Devices;
using Vivim.Devices.Threads;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Talking.Assistants;

/// <summary><c>vivim chat poll|vote|share|summarize|answer|translate</c>, for encrypted conversations.</summary>
internal static class ConversationCommands
{
    private const string ThreadPrefix = "thread:";

    private static readonly Argument<string> With = new("WITH") { Description = "A person, or circle:NAME" };

    public static Command[] Build(CommandRunner vivim) =>
        [Poll(vivim), Vote(vivim), Share(vivim), Summarize(vivim), Answer(vivim), Translate(vivim)];

    private static Command Poll(CommandRunner vivim)
    {
        var question = new Argument<string>("QUESTION") { Description = "What to ask" };
        var options = new Argument<string[]>("OPTION") { Description = "2 to 10 answers", Arity = ArgumentArity.OneOrMore };
        var duration = AiAmounts.Duration("--for", "How long it is open (default 1d)");
        var command = new Command("poll", "Start a poll in a conversation") { With, question, options, duration };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var sent = await (await OpenAsync(device, context, cancellationToken)).CreatePollAsync(
                arguments.GetRequiredValue(question),
                arguments.GetRequiredValue(options).Select(option => option.Trim()),
                arguments.GetValue(duration) ?? TimeSpan.FromDays(1),
                cancellationToken);
            context.Terminal.ShowSent(sent, "poll");
        });
    }

    private static Command Vote(CommandRunner vivim)
    {
        var id = MessageNames.MessageArgument();
        var option = new Argument<string>("OPTION") { Description = "The option's text, or its number from 1" };
        var command = new Command("vote", "Vote in a poll. The members see your vote, and it is final") { id, option };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var message = device.FindMessage(context.Arguments.GetRequiredValue(id));
            var options = message.Poll?.Options.ToList()
                ?? throw new CommandFailedException("NOT_A_POLL", "the message is no poll");
            var given = context.Arguments.GetRequiredValue(option).Trim();
            var index = options.FindIndex(one => UnicodeText.FoldCase(one) == UnicodeText.FoldCase(given));
            if (index < 0 && int.TryParse(given, out var number)) index = number - 1;
            if (index < 0 || index >= options.Count)
            {
                throw new CommandFailedException(
                    "MALFORMED", $"OPTION is one of the poll's texts, or 1 to {options.Count}");
            }

            context.Terminal.ShowSent(await device.VoteAsync(message, (uint)index, cancellationToken), "vote");
        });
    }

    private static Command Share(CommandRunner vivim)
    {
        var source = new Argument<string>("FROM")
        {
            Description = "A person, circle:NAME, or thread:THREAD of your assistant",
        };
        var circle = MessageNames.CircleArgument();
        var command = new Command("share", "Quote a conversation to a circle. Its other authors are asked first")
        {
            source, circle,
        };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var from = context.Arguments.GetRequiredValue(source);
            var roster = device.FindCircle(context.Arguments.GetRequiredValue(circle));
            var (sent, shared, withheld) = from.StartsWith(ThreadPrefix, StringComparison.Ordinal)
                ? await device.ShareToCircleAsync(
                    await ReadThreadAsync(
                        context, from[ThreadPrefix.Length..], cancellationToken), roster, cancellationToken)
                : await device.ShareToCircleAsync(
                    await device.FindConversationAsync(context, from, cancellationToken), roster, cancellationToken);
            context.Terminal.ShowWarnings(sent.Report);
            context.Terminal.Show(new { sent.Id, sent.IsDelivered, shared, withheld }, page =>
            {
                if (shared == 0)
                {
                    page.Line($"poll {sent.Id} asks the others. Repeat this command once they have allowed it.");
                }
                else page.Line($"message {sent.Id} quotes {shared} messages");
                foreach (var person in shared == 0 ? [] : withheld) page.Line($"left out, for lack of consent: {person}");
            });
        });
    }

    private static Command Summarize(CommandRunner vivim) => vivim.Message(
        new Command("summarize", "Have the AI summarize a conversation for you") { With, Consent.Yes },
        async (device, context, cancellationToken) =>
        {
            var thread = await HandOverAsync(device, context, VivimThread.MaxHandedOver, cancellationToken);
            var result = await thread.SummarizeThreadAsync(cancellationToken);
            context.ShowAnswer(result, page =>
            {
                page.Line($"AI, {(result.IsCut ? "cut, " : "")}{ChatOutput.Describe(result.Charge)}");
                page.Quote(result.Text);
            });
        });

    private static Command Answer(CommandRunner vivim)
    {
        var question = new Argument<string>("QUESTION") { Description = $"What to ask; {TextArgument.Hint}" };
        var command = new Command("answer", "Have the AI answer in a conversation, for all to read")
        {
            With, question, Consent.Yes,
        };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var thread = await HandOverAsync(device, context, VivimThread.MaxHandedOver, cancellationToken);
            var prompt = await context.ReadTextAsync(context.Arguments.GetRequiredValue(question), cancellationToken);
            var message = await thread.GetAiResponseAsync(prompt, cancellationToken);
            var output = await MessageOutput.CreateAsync(context, device, [message], cancellationToken);
            context.Terminal.Show(MessageOutput.ToJson(message), page => output.Write(page, message));
        });
    }

    private static Command Translate(CommandRunner vivim)
    {
        var language = new Argument<string>("LANGUAGE") { Description = "Such as de or German" };
        var limit = LimitOption.Of("The latest messages", usual: 20, VivimThread.MaxHandedOver);
        var command = new Command("translate", "Have the AI translate a conversation for you")
        {
            With, language, limit, Consent.Yes,
        };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var count = context.Arguments.GetValue(limit);
            var thread = await HandOverAsync(device, context, count, cancellationToken);
            var (messages, charges) = await thread.TranslateThreadAsync(
                context.Arguments.GetRequiredValue(language).Trim(), count, cancellationToken);
            var output = await MessageOutput.CreateAsync(
                context, device, messages.Select(one => one.Original), cancellationToken);
            var costMicros = charges.Sum(charge => charge.Micros);
            var items = messages.Select(
                one => new { one.Original.Id, original = one.Original.Content.Text, translation = one.Text });
            context.Terminal.Show(new { messages = items, costMicros }, page =>
            {
                foreach (var (original, text) in messages)
                {
                    page.Line($"from {output.Label(original.Sender)}");
                    page.Quote(original.Content.Text);
                    page.Line($"translated by an AI");
                    page.Quote(text);
                    page.Line($"");
                }

                page.Line($"cost: {AiAmounts.Dollars(costMicros)}");
            });
        });
    }

    private static async Task<VivimThread> OpenAsync(
        MessageDevice device, CommandContext context, CancellationToken cancellationToken) =>
        new(device, await device.FindConversationAsync(context, context.Arguments.GetRequiredValue(With), cancellationToken));

    private static async Task<VivimThread> HandOverAsync(
        MessageDevice device, CommandContext context, int limit, CancellationToken cancellationToken)
    {
        var thread = await OpenAsync(device, context, cancellationToken);
        var count = thread.ListReadable(limit).Count;
        var question = $"Hand the last {count} messages, unencrypted, to your operator and its AI provider?";
        await Consent.RequireAsync(context, question, cancellationToken);
        return thread;
    }

    private static async Task<List<V1.ChatThreadMessage>> ReadThreadAsync(
        CommandContext context, string text, CancellationToken cancellationToken)
    {
        using var key = context.OpenKey();
        var chat = context.Client.Chat(key);
        var read = await chat.ReadThreadAsync(await chat.FindThreadAsync(text, cancellationToken), 0, cancellationToken);
        List<V1.ChatThreadMessage> current = [];
        foreach (var message in read.Messages)
        {
            if (message.Replaces > 0) current.RemoveAll(earlier => earlier.Number >= message.Replaces);
            current.Add(message);
        }

        return current;
    }
}
