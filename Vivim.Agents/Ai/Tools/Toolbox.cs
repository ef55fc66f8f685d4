using System.Text.Json;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;
using Microsoft.SemanticKernel;
using Vivim.Agents.Ai.Telemetry;
using Vivim.Agents.Forms.V1;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using FunctionInvocationContext = Microsoft.SemanticKernel.FunctionInvocationContext;

namespace Vivim.Agents.Ai.Tools;

/// <summary>
/// The node's tools, as a Semantic Kernel plugin. Every run passes three function filters: the grant, the schemas and the timeout.
/// Thread-safe.
/// </summary>
internal sealed class Toolbox
{
    private const string Plugin = "tools";

    /// <summary>How long a cancelled tool has to end before it is abandoned.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, Tool> tools;
    private readonly Lazy<Kernel> kernel;
    private readonly TimeProvider clock;
    private readonly ILogger log;

    public Toolbox(IEnumerable<Tool> tools, TimeProvider clock, ILogger log)
    {
        (this.tools, this.clock, this.log) = (tools.ToDictionary(tool => tool.Name), clock, log);
        kernel = new(CreateKernel);
    }

    public IReadOnlyCollection<string> Names => tools.Keys;

    /// <exception cref="CallRefusedException">TOOL_FORBIDDEN.</exception>
    public Tool Require(string name) => tools.GetValueOrDefault(name)
        ?? throw ErrorReason.ToolForbidden.Because($"there is no such tool; there are: {string.Join(", ", Names.Order())}");

    public bool IsIdempotent(string name) => tools.GetValueOrDefault(name)?.IsIdempotent ?? true;

    /// <summary>What a model is told of a tool.</summary>
    public AITool Declare(string name) => AIFunctionFactory.CreateDeclaration(name, Require(name).Description, Require(name).Arguments);

    /// <summary>Corrects and checks a call's arguments without running it.</summary>
    /// <exception cref="CallRefusedException">TOOL_FORBIDDEN or INVALID_ARGUMENT.</exception>
    public JsonElement ParseArguments(string name, string arguments)
    {
        var tool = Require(name);
        return ToolJson.ParseArguments(
            arguments, tool.Arguments, ToolJson.Compile(tool.Arguments), tool.MaxJsonBytes, tool.Adapt);
    }

    /// <param name="key">The idempotency key.</param>
    /// <param name="permit">Runs after all filters, right before the tool, and forbids it by throwing.</param>
    /// <returns>The result's JSON.</returns>
    /// <exception cref="CallRefusedException">TOOL_FORBIDDEN, INVALID_ARGUMENT or TOOL_FAILED.</exception>
    public async Task<string> Run(ToolJob job, string key, CancellationToken cancellation, Func<Task>? permit = null)
    {
        var name = job.Request.Tool;
        try
        {
            var arguments = new KernelArguments { ["job"] = job, ["key"] = key, ["permit"] = permit };
            var result = await RunInSpan(Require(name), arguments, cancellation);
            log.LogInformation("the tool {Tool} has run for {Caller}", name, job.Caller);
            return result;
        }
        catch (CallRefusedException refusal)
        {
            log.LogWarning(
                "the tool {Tool} for {Caller} ends with {Reason}: {Cause}", name, job.Caller, refusal.Reason.Name, refusal.Message);
            throw;
        }
    }

    private static ToolJob JobOf(FunctionInvocationContext context) => (ToolJob)context.Arguments["job"]!;

    private static async Task<string> Invoke(Tool tool, KernelArguments all)
    {
        var timeout = (CancellationToken)all["timeout"]!;
        if (all["permit"] is Func<Task> permit) await permit();
        timeout.ThrowIfCancellationRequested();
        return await tool.Run((JsonElement)all["arguments"]!, (string)all["key"]!, timeout);
    }

    private static Task CheckGrant(FunctionInvocationContext context, Func<FunctionInvocationContext, Task> next) =>
        JobOf(context).Granted.Contains(context.Function.Name)
            ? next(context)
            : throw ErrorReason.ToolForbidden.Because($"the tool {context.Function.Name} was not granted, and has not run");

    private static JsonElement Checked(string json, Tool tool, JsonElement schema, string what, ErrorReason otherwise) =>
        ToolJson.Parse(json, ToolJson.Compile(schema), tool.MaxJsonBytes, what, otherwise);

    private async Task<string> RunInSpan(Tool tool, KernelArguments arguments, CancellationToken cancellation)
    {
        using var span = AiSpan.StartOperation("execute_tool", tool.Name)?.Set("gen_ai.tool.name", tool.Name);
        try
        {
            return (await kernel.Value.InvokeAsync<string>(Plugin, tool.Name, arguments, cancellation))!;
        }
        catch (Exception e)
        {
            span?.Fail(e);
            throw;
        }
    }

    private Kernel CreateKernel()
    {
        var created = new Kernel();
        created.Plugins.AddFromFunctions(Plugin, tools.Values.Select(tool => KernelFunctionFactory.CreateFromMethod(
            (KernelArguments all) => Invoke(tool, all),
            tool.Name,
            tool.Description)));
        foreach (var filter in (Filter[])[new(CheckGrant), new(CheckSchemas), new(BoundTime)])
            created.FunctionInvocationFilters.Add(filter);
        return created;
    }

    private async Task CheckSchemas(FunctionInvocationContext context, Func<FunctionInvocationContext, Task> next)
    {
        var (tool, given) = (tools[context.Function.Name], JobOf(context).Request.Arguments);
        context.Arguments["arguments"] = ParseArguments(tool.Name, given);
        await next(context);
        var result = Checked(context.Result.GetValue<string>()!, tool, tool.Result, "the result", ErrorReason.ToolFailed);
        context.Result = new FunctionResult(context.Result, result.GetRawText());
    }

    private async Task BoundTime(FunctionInvocationContext context, Func<FunctionInvocationContext, Task> next)
    {
        var tool = tools[context.Function.Name];
        using var timeout = new CancellationTokenSource(tool.Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, context.CancellationToken);
        context.Arguments["timeout"] = either.Token;
        try
        {
            await Task.Run(() => next(context), CancellationToken.None).WaitAsync(tool.Timeout + Grace, clock, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            throw ErrorReason.ToolFailed.Because($"the tool has ignored its timeout of {tool.Timeout.TotalSeconds} s, and was abandoned");
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw ErrorReason.ToolFailed.Because($"the tool took longer than {tool.Timeout.TotalSeconds} s, and was killed");
        }
    }

    private sealed class Filter(Func<FunctionInvocationContext, Func<FunctionInvocationContext, Task>, Task> run)
        : IFunctionInvocationFilter
    {
        public Task OnFunctionInvocationAsync(FunctionInvocationContext context, Func<FunctionInvocationContext, Task> next) =>
            run(context, next);
    }
}
