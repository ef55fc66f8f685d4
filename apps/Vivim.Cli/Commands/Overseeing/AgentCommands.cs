using System.CommandLine;
using Vivim.Cli.Output;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary><c>vivim agents</c>: shows, starts and stops agents, and gives them tasks.</summary>
internal static class AgentCommands
{
    private const string NameHelp = "The agent, as 'vivim agents list' prints it";

    public static Command Build(CommandRunner vivim) => new("agents", "The autonomous agents and their decisions")
    {
        List(vivim),
        Show(vivim),
        DefinitionCommands.Define(vivim),
        DefinitionCommands.Remove(vivim),
        Start(vivim),
        Stop(vivim),
        Resume(vivim),
        DecisionCommands.List(vivim),
        DecisionCommands.Approve(vivim),
        DecisionCommands.Deny(vivim),
        DecisionCommands.Override(vivim),
        IncidentCommand.Build(vivim),
        DecisionCommands.Log(vivim),
        DecisionCommands.Feedback(vivim),
        Assign(vivim),
    };

    private static Command List(CommandRunner vivim)
    {
        var command = new Command("list", "List the agents and the open decisions");
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var all = await agents.ListAgentsAsync(new(), cancellationToken);
            var open = await agents.ListDecisionsAsync(
                new() { Open = true, Limit = AgentArguments.MaxPage }, cancellationToken);
            var stop = all.Stop ?? new();
            var json = new
            {
                agents = all.Agents.Select(AnswerOutput.JsonOf),
                stop = AnswerOutput.JsonOf(stop),
                decisions = open.Decisions.Select(AnswerOutput.JsonOf),
            };
            context.Terminal.Show(json, page =>
            {
                page.WriteAgents(all.Agents, stop);
                if (open.Decisions.Count == 0) page.Line($"No decision is open.");
                foreach (var decision in open.Decisions.Reverse()) page.WriteSummary(decision);
            });
        });
    }

    private static Command Show(CommandRunner vivim)
    {
        var subject = AgentArguments.CreateSubject(ArgumentArity.ExactlyOne);
        var command = new Command("show", "Show an agent with its report, or a decision with its history") { subject };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var (name, id) = context.Arguments.GetValue(subject);
            if (name is not null)
            {
                var agent = await agents.GetAgentAsync(new() { Name = name }, cancellationToken);
                var stop = (await agents.ListAgentsAsync(new(), cancellationToken)).Stop;
                context.ShowAnswer(agent, page => page.WriteAgent(agent, stop ?? new()));
                return;
            }

            var decision = await agents.GetDecisionAsync(new() { Id = id }, cancellationToken);
            var history = await agents.ReadDecisionLogAsync(
                new() { Decision = id, Limit = AgentArguments.MaxPage }, cancellationToken);
            context.ShowAnswer(decision, page => page.WriteDecision(decision, history.Entries));
        });
    }

    private static Command Start(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = NameHelp };
        var command = new Command("start", "Start an agent, which then runs across restarts") { name };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var agent = await agents.StartAgentAsync(
                new() { Name = context.Arguments.GetRequiredValue(name) }, cancellationToken);
            context.ShowAnswer(agent, page =>
            {
                page.Line($"{agent.Name} runs at the level {agent.Level.ToWord()}, and decides by {agent.DecidesBy}.");
                page.WriteWarnings(agent);
                if (agent.PublicName.Length > 0) page.Line($"Its account:   {agent.Did} ({agent.PublicName})");
                page.Line($"Its report:    vivim agents show {agent.Name}");
                page.Line($"Its proposals: vivim agents list");
            });
        });
    }

    private static Command Stop(CommandRunner vivim)
    {
        var name = new Argument<string?>("NAME") { Description = NameHelp, Arity = ArgumentArity.ZeroOrOne };
        var all = new Option<bool>("--all") { Description = "The emergency stop, which only 'vivim agents resume' ends" };
        var reason = AgentArguments.CreateReason();
        var programs = new Option<bool>("--include-programs") { Description = "With --all, close the OpenAI routes too" };
        var command = new Command("stop", "Stop one agent, or all") { name, all, programs, reason };
        command.Validators.Add(result =>
        {
            var hasName = result.GetValue(name) is not null;
            if (hasName == result.GetValue(all)) result.AddError("give either an agent's NAME or --all");
            else if (hasName && result.GetValue(programs)) result.AddError("--include-programs needs --all");
        });
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var why = context.Arguments.GetValue(reason) ?? "";
            if (context.Arguments.GetValue(name) is { } one)
            {
                var agent = await agents.StopAgentAsync(new() { Name = one, Reason = why }, cancellationToken);
                context.ShowAnswer(agent, page => page.Line($"{agent.Name} is stopped."));
                return;
            }

            var includePrograms = context.Arguments.GetValue(programs);
            var stop = await agents.StopAllAgentsAsync(new() { Reason = why, IncludePrograms = includePrograms }, cancellationToken);
            context.ShowAnswer(stop, page => page.WriteStop(stop));
        });
    }

    private static Command Resume(CommandRunner vivim) =>
        vivim.OperateAgents(new Command("resume", "End the emergency stop"), async (agents, context, cancellationToken) =>
        {
            var stop = await agents.ResumeAgentsAsync(new(), cancellationToken);
            context.ShowAnswer(stop, page => page.Line($"No emergency stop holds. The started agents are running."));
        });

    private static Command Assign(CommandRunner vivim)
    {
        var capability = new Argument<string>("CAPABILITY") { Description = "As 'vivim agents show' prints it" };
        var input = new Argument<string>("INPUT") { Description = "What the task is about" };
        var id = new Option<string>("--id") { Description = "An idempotency key", HelpName = "KEY" };
        var priority = new Option<int>("--priority") { Description = "From 0 to 100; higher goes first", HelpName = "N" };
        var lease = AiAmounts.Duration("--lease", "How long an agent has before the next gets the task (default 2m)");
        var command = new Command("assign", "Give a task to the best running agent that has a capability")
        {
            capability, input, id, priority, lease, OutcomeWait.Option,
        };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var request = new V1.AssignTaskRequest
            {
                Id = arguments.GetValue(id) ?? "",
                Capability = arguments.GetRequiredValue(capability),
                Input = arguments.GetRequiredValue(input),
                Priority = arguments.GetValue(priority),
                TimeoutMs = (long)arguments.GetValue(lease).GetValueOrDefault().TotalMilliseconds,
            };
            var leased = await agents.AssignTaskAsync(request, cancellationToken);
            var assignment = await OutcomeWait.PollAsync(
                context,
                leased,
                one => one.State == V1.AssignmentState.Leased,
                () => agents.GetAssignmentAsync(new() { Id = leased.Id }, cancellationToken),
                cancellationToken);
            var decisions = await Task.WhenAll(assignment.Decisions.Take(AgentArguments.MaxPage)
                .Select(decision => agents.GetDecisionAsync(new() { Id = decision }, cancellationToken)));
            context.ShowAnswer(assignment, page =>
            {
                page.Line($"Task {assignment.Id} for {assignment.Agent}: {assignment.State.ToWord()}");
                foreach (var decision in decisions) page.WriteSummary(decision);
            });
            if (assignment.State == V1.AssignmentState.Abandoned)
            {
                throw new CommandFailedException("TASK_ABANDONED", "no agent has decided in time; see: vivim agents log");
            }
        });
    }
}
