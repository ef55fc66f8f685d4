using System.Text.Json.Nodes;
using Vivim.Agents.Reasoning;
using Vivim.Ai.Calls;
using Vivim.Ai.Keys;
using Vivim.Ai.Wire;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Assistants;

/// <summary>Sends people's calls down the path of all others, on one virtual key that bounds their sum.</summary>
internal sealed class AssistantModels(AiCalls calls, AgentBudgets budgets) : IAssistantModels
{
    private const string Worker = "chat";
    private const string SharedKey = Allocations.Prefix + Worker;

    public async Task<string> FindModel(AssistantOrder order, CancellationToken cancellation) =>
        (await calls.Routes(await Convert(order, cancellation), _ => true, "", cancellation))[0].Model;

    public async Task<ModelAnswer> Complete(
        AssistantOrder order, JsonObject request, Func<string, Task> onText, CancellationToken cancellation)
    {
        var converted = await Convert(order, cancellation);
        if (order.Model != AssistantOrder.Embedded)
        {
            await budgets.Apply(SharedKey, "all people's assistants", order.TotalDailyMicros, cancellation);
            converted = converted with { VirtualKey = SharedKey };
        }

        request["stream"] = true;
        using var call = new ChatCompletionCall(request.ToUtf8());
        var answer = new StreamedAnswer();
        await foreach (var step in calls.Run(converted, call, cancellation))
        {
            if (step is not FrameReady { Frame: var frame }) continue;
            if (answer.Add(frame.Data) is { Length: > 0 } text) await onText(text);
            if (answer.IsFull) break;
        }

        return answer.Finish();
    }

    private async Task<CallOrder> Convert(AssistantOrder order, CancellationToken cancellation)
    {
        var converted = new CallOrder(order.Model, order.Person)
        {
            Worker = Worker,
            Principal = order.Person,
            Permit = order.Permit,
            OnSettled = order.OnSettled,
        };
        if (order.Provider.Length == 0) return converted;
        if (order.Model.Length > 0) return converted with { Model = $"{order.Provider}/{order.Model}" };

        // A provider's first route is to its default model.
        var first = (await calls.Router(cancellation)).Served(converted)
            .FirstOrDefault(route => route.Key.Provider == order.Provider && !route.IsEmbedded)
            ?? throw ErrorReason.ModelUnknown.Because($"no key serves the provider {order.Provider}");
        return converted with { Model = $"{order.Provider}/{first.Model}" };
    }
}
