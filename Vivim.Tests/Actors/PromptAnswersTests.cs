using Vivim.Actors;

namespace Vivim.Tests.Actors;

/// <summary>What is known is answered without waiting for the slowest.</summary>
public sealed class PromptAnswersTests
{
    [Fact]
    public async Task Who_does_not_answer_holds_nobody_up_for_long()
    {
        var time = new CountingTime();
        var dead = new TaskCompletionSource<string?>();
        var late = new TaskCompletionSource<string?>();
        var gathered = PromptAnswers.Gather(
            [Task.FromResult<string?>("ann"), dead.Task, Task.FromResult<string?>("bob"), late.Task], time, CancellationToken.None);
        while (time.Timers == 0) await Task.Yield();
        late.SetResult("late");
        Assert.False(gathered.IsCompleted);
        time.Advance(TimeSpan.FromMilliseconds(500));
        Assert.Equal(["ann", null, "bob", "late"], await gathered);
    }

    [Fact]
    public async Task Where_all_answer_nothing_is_waited_for()
    {
        var time = new CountingTime();
        Assert.Equal(
            ["ann", "bob"],
            await PromptAnswers.Gather([Task.FromResult<string?>("ann"), Task.FromResult<string?>("bob")], time, CancellationToken.None));
        Assert.Empty(await PromptAnswers.Gather<string>([], time, CancellationToken.None));
    }
}
