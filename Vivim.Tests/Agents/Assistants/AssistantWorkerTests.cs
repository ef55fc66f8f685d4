using Vivim.Faults.Providers;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Assistants;

/// <summary>People's chats on the four AI workers.</summary>
[Collection(ChatCollection.Name)]
[SystemTest(SystemPart.Chat)]
public sealed class AssistantWorkerTests(ChatNode node)
{
    private const long Dollar = 1_000_000;

    [Fact]
    public async Task A_turn_uses_all_four_workers_and_only_the_persons_own_thread_gets_their_notes()
    {
        var provider = await node.UseProvider();
        var alice = await node.Register(Dollar);
        var note = await node.Client.Ai(alice.Key).RememberAsync(new() { Text = "Peanuts make me ill." });
        var before = await CountCalls();
        provider.Script.Enqueue(ChatNode.Script("", ("read_feed", "{}")));

        var answers = await node.Ask(alice, "What shall I cook?");

        Assert.Equal([ChatAnswerState.Done, ChatAnswerState.Done], answers.Select(answer => answer.State));
        Assert.Equal([1ul, 2ul, 1ul, 1ul], (await CountCalls()).Zip(before, (now, then) => now - then));
        Assert.Matches("Peanuts", $"{provider.LastRequest}");
        await node.Ask(await node.Register(Dollar), "Peanut?");
        Assert.DoesNotMatch("Peanuts", $"{provider.LastRequest}");
        await node.Client.Chat(alice.Key).ConsultAsync(new() { Task = ConsultTask.Answer, Prompt = "Am I ill?" }).LastAsync();
        Assert.DoesNotMatch("Peanuts|tools", $"{provider.LastRequest}");
        await node.Client.Ai(alice.Key).ForgetAsync(new() { Id = note.Id });
        await node.Ask(alice, "Am I ill?");
        Assert.DoesNotMatch("Peanuts", $"{provider.LastRequest}");
    }

    [Theory]
    [InlineData("workers crash assistant-0", ChatAnswerState.Interrupted, "^$")]
    [InlineData("agents stop --all", ChatAnswerState.Failed, "^AGENTS_STOPPED")]
    public async Task A_running_answer_ends_with_its_worker_or_a_stop_and_the_next_is_answered(
        string command, ChatAnswerState end, string failure)
    {
        var provider = await node.UseProvider();
        var alice = await node.Register(Dollar);
        provider.Faults.Enqueue(ProviderFault.None);
        provider.Faults.Enqueue(ProviderFault.Stall);
        var thread = await node.Begin(alice, "hello");
        await node.Client.Chat(alice.Key).WatchThreadAsync(thread, after: 0)
            .FirstAsync(update => (update.Message?.Text ?? update.AppendedText).Contains("one", StringComparison.Ordinal));

        await node.Ai.RunAsync(command.Split(' '));
        var ended = (await node.AwaitAnswers(alice, thread))[^1];
        await node.Ai.RunAsync("agents", "resume");

        Assert.Equal(end, ended.State);
        Assert.Matches(failure, ended.Failure);
        Assert.Matches("^one", ended.Text);
        Assert.True(ended.Charge.IsUpperBound);
        Assert.Equal(FakeAnswer.Text, (await node.Ask(alice, "again"))[^1].Text);
        await node.Client.OperateAgents(node.Ai.OperatorKey).AssertAuditPasses();
    }

    [Fact]
    public async Task An_answer_says_how_many_messages_did_not_fit()
    {
        var alice = await node.Register();
        var text = string.Join(' ', Enumerable.Range(10_000, 4_000));
        var thread = $"{Guid.NewGuid():n}";
        List<ChatThreadMessage> answers = [];
        while (answers.Count < 3)
        {
            await node.Client.Chat(alice.Key).SendAsync(new() { Thread = thread, Text = text });
            answers = await node.AwaitAnswers(alice, thread);
        }

        Assert.Equal([null, null, new ChatContext { DroppedMessages = 2 }], answers.Select(answer => answer.Context));
    }

    [Fact]
    public async Task The_chat_and_an_agent_get_an_allocation_that_moves_like_any_other()
    {
        var first = await node.UseProvider("mistral");
        var allocated = (await node.Ai.Keys.AllocateApiKeyAsync(new() { WorkerType = "chat" })).Key;
        await node.Ai.Keys.AllocateApiKeyAsync(new() { WorkerType = "moderation" });
        var narrow = await node.Ai.AddAsync("mistral", key => key.Permissions.Models.Add("*"));
        var alice = await node.Register(Dollar);
        try
        {
            await node.Ask(alice, "hello");
            Assert.Equal([2, 0], [first.Requests, node.Ai.AccountOf(narrow).Requests]);

            var moves = (await node.Ai.Keys.OptimizeAllocationsAsync(new() { Apply = true })).Moves;
            await node.Ask(alice, "hello");

            Assert.Equal(["for-agent-moderation", allocated.Name], moves.Select(move => move.Key).Order());
            Assert.Equal([2, 2], [first.Requests, node.Ai.AccountOf(narrow).Requests]);
            Assert.Matches("assistant, agent-.*, chat", await node.Ai.RunAsync("keys", "allocate", "gc"));
        }
        finally
        {
            await node.Ai.Keys.RevokeApiKeyAsync(new() { Name = narrow, Reason = "next test" });
        }
    }

    private async Task<List<ulong>> CountCalls()
    {
        var workers = (await node.Client.OperateWorkers(node.Ai.OperatorKey).ListAsync()).Workers.ToLookup(worker => worker.Type);
        string[] types = ["assistant", "context-prep", "memory", "tool-exec"];
        return [.. types.Select(type => workers[type].Aggregate(0ul, (sum, worker) => sum + worker.Metrics.Calls))];
    }
}
