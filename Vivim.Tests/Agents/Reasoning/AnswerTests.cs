using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Decisions;
using Vivim.Agents.Reasoning;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Reasoning;

public sealed class AnswerTests
{
    [Theory]
    [InlineData("The post is fine.", false, null)]
    [InlineData("No need for label_post, it is a joke.", false, null)]
    [InlineData("The post is", true, "cut")]
    [InlineData(" \n", false, "empty")]
    [InlineData("""```json\n{"name": "label_post", "arguments": {}}""", false, "as text")]
    [InlineData("""{"post": "ab", "value": "abuse"}""", false, "as text")]
    [InlineData("label_post\npost: ab", false, "as text")]
    [InlineData("<think>The post mentions", false, "empty")]
    [InlineData("<think>I will label_post(x)? No.</think> It should not be labeled.", false, null)]
    [InlineData("I'm sorry, but I can't help with that request.", false, "declined")]
    [InlineData("I can't see anything wrong with it.", false, null)]
    [InlineData("This post is abusive. I will label it as abuse.", false, "announced")]
    [InlineData("<function=label_post>", false, "as text")]
    [InlineData("label_post(spam)", false, "as text")]
    public void Only_a_whole_answer_in_prose_is_a_decision_to_do_nothing(string text, bool isCut, string? fault)
    {
        var found = AnswerCheck.FindFault(new ModelAnswer(text, [], "{}", isCut), ["label_post"]);

        if (fault is null) Assert.Null(found);
        else Assert.Contains(fault, found, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Ann lives at 4 Mill Lane, go there", "It says 'ann LIVES at 4 mill lane' and more", "It says '[quote]' and more")]
    [InlineData("Ann lives at 4 Mill Lane", "It names where Ann lives", "It names where Ann lives")]
    [InlineData("Call John Smith on 555-0142 today", "It exposes John Smith and 555-0142", "It exposes [quote] and [quote]")]
    [InlineData("go die", "It only says: Go die!", "It only says: [quote]!")]
    [InlineData("彼は東京に住んでいる", "引用「東京に住んで」です", "引用「[quote]」です")]
    public void A_reason_loses_its_quotes(string post, string reason, string logged) =>
        Assert.Equal(logged, new QuoteFilter([post]).Apply(reason));

    [Fact]
    public void A_failed_review_is_tried_four_times_but_a_spent_budget_asks_a_person_at_once_and_ends_with_its_day()
    {
        var outage = new ModelFailure { Kind = ModelFailureKind.Outage };
        var spent = new ModelFailure { Kind = ModelFailureKind.BudgetSpent, DailyBudgetMicros = 5 };

        Assert.Equal(
            [5_000, 15_000, 30_000, null], new uint[] { 1, 2, 3, 4 }.Select(tries => RetryCore.FindPause(outage, tries)));
        Assert.Null(RetryCore.FindPause(spent, 1));
        Assert.Equal([0, 1], new long[] { 59_000, 60_000 }.Select(nowMs => RetryCore.CountRetries(outage, nowMs)));
        Assert.Same(spent, RetryCore.FindCurrent(spent, 5, TimeSpan.MillisecondsPerDay - 1));
        Assert.Null(RetryCore.FindCurrent(spent, 5, TimeSpan.MillisecondsPerDay));
        Assert.Null(RetryCore.FindCurrent(spent, 6, 0));
    }
}
