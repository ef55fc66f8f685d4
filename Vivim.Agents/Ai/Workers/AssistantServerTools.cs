using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Forms.V1;
using Vivim.Extensions;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Workers;

/// <inheritdoc/>
internal sealed class AssistantServerTools(ToolShelf tools, Assistant assistant) : IAssistantServerTools
{
    public IReadOnlyList<Tool> Granted => tools.ForAssistants;

    public async Task<string> Run(string tool, string arguments, CancellationToken cancellation)
    {
        var toolbox = await tools.Require([tool], cancellation);
        var job = new ToolJob
        {
            Request = new() { Tool = tool, Arguments = arguments },
            Granted = { Granted.Select(one => one.Name) },
            Caller = "a person's assistant",
        };
        try
        {
            return await assistant.RunTool(toolbox, job, $"{Guid.NewGuid():n}", cancellation);
        }
        catch (NothingDoneException e) when (e.InnerException is null)
        {
            throw ErrorReason.ToolFailed.Because(e.Message);
        }
        catch (Exception e) when (e is NothingDoneException || (e as CallRefusedException)?.Reason == ErrorReason.ToolFailed)
        {
            // The cause may have the server's address, which is the operator's business.
            throw ErrorReason.ToolFailed.Because("the tool cannot be used now");
        }
    }
}
