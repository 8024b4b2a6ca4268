using System.Reflection;
using System.Reflection.Emit;

namespace AkkaKv.Tests.Support;

/// <summary>Reads from compiled code what a type refers to. The code of its nested types, lambdas and iterators counts as its own.</summary>
internal static class CodeReferences
{
    private const BindingFlags Declared = BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public
        | BindingFlags.NonPublic;

    private static readonly Dictionary<short, OpCode> Instructions =
        typeof(OpCodes).GetFields().Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    /// <summary>The outermost types of an assembly, without those that the compiler adds.</summary>
    public static Type[] TypesOf(Assembly assembly) =>
        [.. assembly.GetTypes().Where(type => !type.IsNested && type.Namespace?.StartsWith("AkkaKv.", StringComparison.Ordinal) == true)];

    /// <summary>The methods, fields and types that the instructions of a type name.</summary>
    public static IEnumerable<MemberInfo> MembersUsedBy(Type type) => MembersOf(type).OfType<MethodBase>().SelectMany(OperandsOf).Distinct();

    /// <summary>The outermost types that occur in the declarations or instructions of a type.</summary>
    public static IEnumerable<Type> TypesUsedBy(Type type) => MembersOf(type).SelectMany(SignatureOf)
        .Concat(MembersUsedBy(type).SelectMany(TypesNamedBy))
        .SelectMany(Unwrap)
        .Distinct();

    private static IEnumerable<MemberInfo> MembersOf(Type type) =>
        type.GetMembers(Declared).SelectMany(member => member is Type nested ? MembersOf(nested) : [member]).Append(type);

    private static IEnumerable<Type> SignatureOf(MemberInfo member) => member switch
    {
        Type type => [type.BaseType ?? type, .. type.GetInterfaces()],
        FieldInfo field => [field.FieldType],
        MethodBase method => [(method as MethodInfo)?.ReturnType ?? typeof(void), .. method.GetParameters().Select(parameter => parameter.ParameterType)],
        _ => [],
    };

    private static IEnumerable<Type> TypesNamedBy(MemberInfo operand) =>
        [operand as Type ?? operand.DeclaringType!, .. (operand as MethodInfo)?.GetGenericArguments() ?? []];

    private static IEnumerable<Type> Unwrap(Type type) => type.GenericTypeArguments.SelectMany(Unwrap)
        .Concat((type.GetElementType() ?? type.DeclaringType) is { } other ? Unwrap(other) : [type]);

    private static IEnumerable<MemberInfo> OperandsOf(MethodBase method)
    {
        byte[] body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (int at = 0; at < body.Length;)
        {
            OpCode code = Instructions[body[at] == OpCodes.Prefix1.Value ? (short)((body[at] << 8) | body[at + 1]) : body[at]];
            at += code.Size;
            if (code.OperandType is OperandType.InlineMethod or OperandType.InlineField or OperandType.InlineType or OperandType.InlineTok)
            {
                yield return method.Module.ResolveMember(
                    BitConverter.ToInt32(body, at), method.DeclaringType!.GetGenericArguments(), (method as MethodInfo)?.GetGenericArguments())!;
            }

            at += code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(body, at)),
                _ => 4,
            };
        }
    }
}
