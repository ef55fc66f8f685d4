namespace Vivim.Agents.Ai.Calls;

/// <summary>What the node calls a model for. The names are stored in lower case.</summary>
public enum CallPurpose
{
    /// <summary>A program has asked on the OpenAI routes, with its virtual key.</summary>
    Program,
    Agent,
    Sampling,
    Ask,
    Batch,
    Chat,
    Summary,
    Translation,
    Consultation,
    Extension,
}
