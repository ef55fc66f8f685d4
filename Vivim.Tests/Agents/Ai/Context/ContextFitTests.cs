using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Context;
using Vivim.Agents.Ai.Turns;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Ai.Context;

public sealed class ContextFitTests
{
    private static readonly string HundredWords = string.Join(' ', Enumerable.Repeat("word", 100));

    [Theory]
    [InlineData("This morning we walked by the river. ")]
    [InlineData("Сегодня утром мы гуляли вдоль реки. ")]
    [InlineData("今天早上我们沿着河边散步。")]
    [InlineData("आज सुबह हम नदी के किनारे टहले। 🙂 ")]
    public async Task The_same_sentences_fit_the_same_budget_in_any_script(string sentence)
    {
        var draft = new PromptDraft("", [], [new(ChatRole.User, string.Concat(Enumerable.Repeat(sentence, 200)))]);

        var fit = await ContextFit.Fit(draft.CreateJob(new(), tokenizer: "", maxTokens: 3_000));

        Assert.InRange(fit.Report.InputTokens, 1_500, 3_000);
    }

    [Fact]
    public async Task A_long_thread_loses_whole_exchanges_and_keeps_its_notes()
    {
        var draft = new PromptDraft("Help.", [new Note { Text = "Pickle" }], [.. Exchange("old", 3), .. Exchange("new", 1)]);

        var fit = await ContextFit.Fit(draft.CreateJob(new(), "o200k_base", maxTokens: 400));
        var prompt = draft.Apply(fit);

        Assert.Equal(new ChatContext { DroppedMessages = 2 }, draft.Summarize(fit));
        Assert.Matches("(?s)left out.*Pickle", prompt[0].Text);
        Assert.Equal(["system", "user", "assistant", "tool"], prompt.Select(message => message.Role.Value));
        Assert.Equal("new", prompt[1].Text);
    }

    [Fact]
    public async Task A_dropped_result_still_answers_its_call()
    {
        var draft = new PromptDraft("Help.", [], Exchange("read", 3));

        var fit = await ContextFit.Fit(draft.CreateJob(new(), "o200k_base", maxTokens: 420));

        Assert.Equal(["result 1"], fit.Report.Dropped);
        Assert.Equal([ContextFit.DroppedResult, HundredWords, HundredWords], PromptSize.ListTexts(draft.Apply(fit)[^1]));
    }

    private static ChatMessage[] Exchange(string question, int reads)
    {
        var calls = Enumerable.Range(0, reads).Select(id => new ModelToolCall("read", "{}") { Echo = $$"""{"id":"{{id}}"}""" }).ToList();
        return
        [
            new(ChatRole.User, question),
            new ModelAnswer("", calls, "{}", IsCut: false).ToMessage(),
            new(ChatRole.Tool, [.. calls.Select(call => new FunctionResultContent(call.Id, HundredWords))]),
        ];
    }
}
