using System.ComponentModel;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;
using static Vivim.Tests.Gateway.Mcp.ConformanceInputs;
using ToolCall = ModelContextProtocol.Server.RequestContext<ModelContextProtocol.Protocol.CallToolRequestParams>;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>Conformance tools that answer "input required" and are called again with the input (2026-07-28).</summary>
internal static class ConformanceInputTools
{
    // The SDK does not protect requestState. These tools put no data in it, so a random value does for a signature.
    private static readonly string IssuedState = Guid.NewGuid().ToString("N");

    [McpServerTool(Name = "test_input_required_result_elicitation"), Description("Asks for a name.")]
    public static string Greet(ToolCall call) => $"Hello, {RequireText(call.Params, "user_name", "name")}!";

    [McpServerTool(Name = "test_streaming_elicitation"), Description("Asks without a request on the response stream.")]
    public static string GreetOnStream(ToolCall call) => Greet(call);

    [McpServerTool(Name = "test_input_required_result_sampling"), Description("Asks the client's model.")]
    public static string Sample(ToolCall call)
    {
        var question = AskModel("What is the capital of France?");
        return string.Concat(Require<CreateMessageResult>(call.Params, "capital_question", question).Content);
    }

    [McpServerTool(Name = "test_input_required_result_list_roots"), Description("Asks for the client's roots.")]
    public static string ListRoots(ToolCall call)
    {
        var roots = Require<ListRootsResult>(call.Params, "client_roots", AskForRoots()).Roots;
        return $"Roots: {string.Join(", ", roots.Select(root => root.Uri))}";
    }

    [McpServerTool(Name = "test_input_required_result_request_state"), Description("Wants its state back.")]
    public static string Confirm(ToolCall call)
    {
        Require<ElicitResult>(call.Params, "confirm", AskToConfirm(), IssuedState);
        ValidateState(call);
        return "state-ok";
    }

    [McpServerTool(Name = "test_input_required_result_tampered_state"), Description("Refuses an altered state.")]
    public static string RefuseAlteredState(ToolCall call) => Confirm(call);

    [McpServerTool(Name = "test_input_required_result_multi_round"), Description("Asks twice, one question a round.")]
    public static string AskInTurn(ToolCall call)
    {
        if (call.Params.RequestState != "step2")
            RequireText(call.Params, "step1", "name", state: "step1");
        return $"Color: {RequireText(call.Params, "step2", "color", state: "step2")}";
    }

    [McpServerTool(Name = "test_input_required_result_multiple_inputs"), Description("Asks three things at once.")]
    public static string AskAtOnce(ToolCall call) => RequireAll(call, new()
    {
        ["user_name"] = AskForText("name"),
        ["greeting"] = AskModel("Say hello."),
        ["client_roots"] = AskForRoots(),
    });

    [McpServerTool(Name = "test_input_required_result_capabilities"), Description("Asks what the client can answer.")]
    public static string AskByCapability(ToolCall call)
    {
        var questions = new Dictionary<string, InputRequest>();
        if (call.Server.ClientCapabilities?.Elicitation is not null)
            questions["user_name"] = AskForText("name");
        if (call.Server.ClientCapabilities?.Sampling is not null)
            questions["greeting"] = AskModel("Say hello.");
        return questions.Count == 0 ? "Nothing to ask." : RequireAll(call, questions);
    }

    private static string RequireAll(ToolCall call, Dictionary<string, InputRequest> questions)
    {
        if (call.Params.InputResponses is not { } answers || !questions.Keys.All(answers.ContainsKey))
            throw new InputRequiredException(questions, IssuedState);
        ValidateState(call);
        return $"Answered: {string.Join(", ", questions.Keys)}";
    }

    private static void ValidateState(ToolCall call)
    {
        if (call.Params.RequestState != IssuedState)
            throw new McpProtocolException("This server did not issue that requestState.", McpErrorCode.InvalidParams);
    }
}
